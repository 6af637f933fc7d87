import type { Optional } from '../../../../model/core/step.ts';
import { quoteShellArg } from '../../../../util/strings.ts';
import type { RescueHost } from '../evidence.ts';
import type { Precondition } from '../steps/preconditions.ts';
import { chainCommands, sh, startUnit } from '../steps/shell.ts';
import type { RescueStep } from '../steps/step-record.ts';
import { createJoinStep, requireSameDataDir } from './common-steps.ts';
import { rebuildWithEtcdutl } from './etcd-tools.ts';
import type { EtcdService, JoinContext, RecoveryProcedure } from './procedure.ts';

/** For an etcd that systemd or the user starts. */
export function createPlainProcedure(unit: string | undefined, isMasked = false): RecoveryProcedure {
  const service = unit === undefined ? undefined : toService(unit, isMasked);
  return {
    service,
    rebuild: (context) => rebuildWithEtcdutl(context, service),
    join: (context) => [context.isNewHost && describeInstall(context), ...listJoinSteps(context, service)],
    addsMember: () => false,
  };
}

const toService = (unit: string, isMasked: boolean): EtcdService => ({
  stop: sh`systemctl stop ${unit}`,
  start: chainCommands(isMasked && sh`systemctl unmask ${unit}`, startUnit(unit)),
});

function describeInstall({ target }: JoinContext): string {
  const { name, peerUrls } = target.sample;
  const identity = sh`--name=${name} --initial-advertise-peer-urls=${peerUrls.join()}`;
  return `Install the same etcd release on ${target.label} with ${identity}. Do not start it yet`;
}

function listJoinSteps(context: JoinContext, service: EtcdService | undefined): Optional<RescueStep>[] {
  const { target, host } = context;
  if (service === undefined || host === undefined)
    return [
      describeEdit(context),
      `Stop etcd on ${target.label}, move its data directory and any separate WAL directory aside, and start it`,
    ];
  const { kind, file, mention = file } = host.clusterSettings ?? {};
  const requires = [mention !== undefined && requireSameDataDir(context, testNoOtherDataDir(mention))];
  const edit = file === undefined ? undefined : buildEdit(context, kind, file);
  if (file !== undefined && edit !== undefined) {
    const hostTest = sh`grep -i '^[^#]*advertise.peer' ${file} | grep -qF ${target.sample.peerUrls[0] ?? ''}`;
    return [createJoinStep(context, { paths: host, service, hostTest, requires, configure: { commands: edit, file } })];
  }
  const reload = { ...service, stop: `systemctl daemon-reload && ${service.stop}` };
  return [
    describeEdit(context),
    createJoinStep(context, { paths: host, service: reload, requires: [...requires, requireExisting(host, mention)] }),
  ];
}

const testNoOtherDataDir = (file: string): string =>
  `! grep -i '^[^#]*data.dir' ${quoteShellArg(file)} | grep -qvE "$d/?([\\"' ]|$)"`;

/** Returns undefined if the operator has to make the edit. */
function buildEdit({ initialCluster }: JoinContext, kind: string | undefined, file: string): string[] | undefined {
  if (/["'$`\\]/.test(initialCluster)) return undefined;
  const append = (...lines: readonly string[]) =>
    `printf '\\n%s' ${lines.map((line) => sh`${line}`).join(' ')} '' ${sh`>> ${file}`}`;
  if (kind === 'config-key')
    return [
      sh`sed -i -E --follow-symlinks '/^initial-cluster(-state)?:/d' ${file}`,
      append(`initial-cluster: "${initialCluster}"`, 'initial-cluster-state: existing'),
    ];
  if (kind !== 'variable') return undefined;
  const value = initialCluster.includes(' ') ? `"${initialCluster}"` : initialCluster;
  return [
    sh`sed -i -E --follow-symlinks '/^ETCD_INITIAL_CLUSTER(_STATE)?=/d' ${file}`,
    append(`ETCD_INITIAL_CLUSTER=${value}`, 'ETCD_INITIAL_CLUSTER_STATE=existing'),
  ];
}

/** Gives the settings in the form in which this etcd reads them. */
function describeEdit({ target, host, initialCluster }: JoinContext): string {
  const { kind, file, mention = file } = host?.clusterSettings ?? {};
  const place = `On ${target.label}, ${mention === undefined ? 'configure etcd with' : `edit ${mention} to set`}`;
  const warning = 'Without them it can create a second cluster';
  if (kind === 'config-key')
    return `${place} the keys initial-cluster-state: existing and initial-cluster: ${initialCluster} (etcd ignores flags beside a config file). ${warning}`;
  if (kind === 'variable')
    return `${place} ${sh`ETCD_INITIAL_CLUSTER_STATE=existing ETCD_INITIAL_CLUSTER=${initialCluster}`}. ${warning}`;
  const flags = sh`--initial-cluster-state=existing --initial-cluster=${initialCluster}`;
  const otherForms = kind === undefined ? ' If it reads a config file, set these keys there instead.' : '';
  return `${place} ${flags} (${warning.toLowerCase()}).${otherForms}`;
}

/** Verifies the edit that the operator makes. */
function requireExisting({ unit = 'etcd' }: RescueHost, file: string | undefined): Precondition {
  const pattern = '^[^#]*initial.cluster.state\\W+existing';
  const test = file === undefined ? sh`systemctl cat ${unit} | grep -qiE ${pattern}` : sh`grep -qiE ${pattern} ${file}`;
  return { test, failure: 'initial-cluster-state is not existing' };
}
