import { joinNames } from '../../../util/format.ts';
import { compareVersions } from '../../sample/versions.ts';
import type { CauseDefinition } from '../cause-definition.ts';

/** etcdoc ignores the shell's proxy but etcdctl uses it, so the cluster can look down to etcdctl. */
export const proxySet: CauseDefinition = {
  id: 'proxy-set',
  title: 'proxy in the environment',
  states: ['notice'],
  find: ({ commands: { proxied, exports }, view: { versions } }) => {
    if (proxied === undefined || exports === undefined) return [];
    const { variable, hosts } = proxied;
    // etcdctl 3.4 dials directly and ignores proxies.
    const isOld = versions[0] !== undefined && compareVersions(versions[0], '3.5.0') < 0;
    return {
      confidence: 'high',
      severity: 'info',
      headline: `etcdctl${isOld ? ' 3.5 and later' : ''} in this shell goes through a proxy${isOld ? '' : `: ${variable}`}.`,
      effect: 'etcdoc connects directly, and the members respond.',
      support: [],
      evidence: [
        'unless the proxy can reach etcd, etcdctl fails with "context deadline exceeded"',
        `${variable} is set, and NO_PROXY does not cover ${joinNames(hosts)}`,
      ],
      steps: [{ command: exports, remark: 'adds the members to NO_PROXY' }],
    };
  },
};
