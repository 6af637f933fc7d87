const units = 'etcdoc.service etcdoc-certificates.path';

const ifSystemdRuns = (command: string) => `if [ -d /run/systemd/system ]; then ${command} || :; fi`;
const reloadUnits = ifSystemdRuns('systemctl daemon-reload');
/** Does not start a stopped service. */
const restart = ifSystemdRuns('systemctl try-restart etcdoc.service');
const stopAndDisable = `${ifSystemdRuns(`systemctl stop ${units}`)}
if command -v systemctl >/dev/null; then systemctl --quiet --no-reload disable ${units} || :; fi`;

const unitFiles = ['/etc', '/usr/local/lib'].flatMap((root) =>
  [...units.split(' '), 'etcdoc-certificates.service'].map((unit) => `${root}/systemd/system/${unit}`),
);

/**
 * A manual install shadows the package, because /usr/local/bin comes first in PATH and units in /usr/local and /etc
 * take precedence. Those files belong to the administrator, so the script only prints how to remove them.
 */
const warnAboutManualInstall = `files= enabled= npm=
for file in /usr/local/bin/etcdoc ${unitFiles.join(' ')}; do
  [ -f "$file" ] || continue
  case $(readlink -f "$file") in
    /usr/bin/etcdoc) ;;
    */node_modules/*) npm=yes ;;
    *) files="$files $file" ;;
  esac
done
for unit in ${units}; do
  if [ -L "/etc/systemd/system/multi-user.target.wants/$unit" ]; then enabled="$enabled $unit"; fi
done
settings=$(grep -ls /usr/local/bin/etcdoc /etc/systemd/system/etcdoc.service.d/*.conf | tr '\\n' ' ' || :)
if [ -n "$files$npm$settings" ]; then
  echo "etcdoc: an earlier install is still used in the place of this package. These commands end that:"
  if [ -n "$npm" ]; then echo "  npm uninstall --global etcdoc"; fi
  if [ -n "$files" ]; then echo "  rm$files"; fi
  if [ -n "$settings" ]; then echo "  sed -i s,/usr/local/bin/etcdoc,/usr/bin/etcdoc, $settings"; fi
  if [ -n "$files" ] && [ -n "$enabled" ]; then echo "  systemctl reenable$enabled"; fi
  echo "  systemctl daemon-reload; systemctl try-restart etcdoc.service; hash -r"
fi`;

/**
 * Without SSE 4.2, the x64 executable crashes before it can print anything. The install continues, because the files
 * can be meant for another machine, as in an image build.
 */
export const warnAboutOldCpu = `if [ "$(uname -m 2>/dev/null)" = x86_64 ] && grep -q '^flags' /proc/cpuinfo 2>/dev/null &&
  ! grep -qw sse4_2 /proc/cpuinfo; then
  {
    echo 'etcdoc: warning: this CPU lacks SSE 4.2, so etcdoc will crash with "Illegal instruction".'
    echo '  The usual cause is a virtual machine with the CPU type kvm64 or qemu64.'
    echo '  Set the CPU type to x86-64-v2 or host, then power the machine off and on.'
    echo '  Or install the npm package of etcdoc, which runs on Node.js without SSE 4.2.'
  } >&2
fi`;

const warnings = `${warnAboutManualInstall}\n${warnAboutOldCpu}`;

const debianScript = (body: string) => `#!/bin/sh\nset -e\n${body}\n`;
const when = (condition: string, body: string) => `if ${condition}; then\n${body}\nfi`;

/** dpkg maintainer scripts by file name. */
export const debianScripts = {
  postinst: debianScript(
    when('[ "$1" = configure ]', [reloadUnits, when('[ -n "$2" ]', restart), warnings].join('\n')),
  ),
  prerm: debianScript(when('[ "$1" = remove ]', stopAndDisable)),
  postrm: debianScript(`${reloadUnits}\n${when('[ "$1" = purge ]', 'rm -rf /etc/etcdoc')}`),
};

/** RPM scriptlets by section name. `$1` is the number of versions installed after the transaction. */
export const rpmScripts = {
  post: `${reloadUnits}\n${warnings}`,
  preun: when('[ "$1" -eq 0 ]', stopAndDisable),
  postun: `${reloadUnits}\n${when('[ "$1" -ge 1 ]', restart)}`,
};
