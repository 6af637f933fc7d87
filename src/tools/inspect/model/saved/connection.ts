import { listDistinct, listGroups } from '../../../../util/collections.ts';
import { joinFirstFew } from '../../../../util/strings.ts';
import type { ClientFailure } from './cluster.ts';
import { type OpenQuestion, type SavedFinding, savedSource } from './evidence.ts';

/** etcdctl's own failures leave the members' health open. Only those that no option explains are problems. */
export function assessClientFailures(failures: readonly ClientFailure[]) {
  const isProblem = ({ cause, isOnlyThis }: ClientFailure) =>
    cause === 'expired' || (isOnlyThis && cause !== 'credentials');
  const groupByCause = (selected: readonly ClientFailure[]) => listGroups(selected, ({ cause }) => cause);
  return {
    findings: groupByCause(failures.filter(isProblem)).flatMap(reportFailures),
    questions: groupByCause(failures.filter((failure) => !isProblem(failure))).flatMap(askAboutFailures),
  };
}

const tlsStep =
  'Repeat the command with https:// endpoints, --cacert, --cert and --key, or with http:// if etcd does not use TLS. Only if it still fails, check the member.';

const explanations: Readonly<Record<ClientFailure['cause'], OpenQuestion>> = {
  tls: { text: "etcdctl's TLS options are probably missing or wrong", step: tlsStep },
  certificate: {
    text: 'a TLS certificate is missing or was rejected',
    step: "Repeat the command with etcd's CA (--cacert), a client certificate from that CA (--cert, --key) and an address that the server certificate lists.",
  },
  expired: {
    text: 'a TLS certificate has expired or is not valid yet',
    step: "Check the dates of etcd's certificate and of the one that etcdctl used (openssl x509 -noout -dates -in FILE), and the clocks.",
  },
  credentials: {
    text: "etcdctl's credentials are probably missing or insufficient",
    step: 'Repeat the command as a user with the root role (--user, or a client certificate with that name).',
  },
};

const listEndpoints = (failures: readonly ClientFailure[]): string =>
  joinFirstFew(
    listDistinct(failures, ({ endpoint }) => endpoint),
    3,
  ) || 'etcd';

function askAboutFailures(failures: readonly ClientFailure[]): OpenQuestion[] {
  return failures.slice(0, 1).map(({ cause, error }) => {
    const { text, step } = explanations[cause];
    const result = cause === 'credentials' ? 'rejected the request' : 'did not accept the connection';
    return { text: `${text}: ${listEndpoints(failures)} ${result} (${error})`, step };
  });
}

function reportFailures(failures: readonly ClientFailure[]): SavedFinding[] {
  const name = listEndpoints(failures);
  return failures.slice(0, 1).map(({ cause, error }) => ({
    check: 'endpoint-down',
    severity: 'warning',
    subjectType: 'endpoint',
    subject: name,
    subjectName: name,
    text: `${cause === 'expired' ? explanations.expired.text : 'etcdctl could not connect, although other endpoints responded'} (${error})`,
    remedy:
      cause === 'expired'
        ? explanations.expired.step
        : "Check this endpoint's scheme and TLS certificates, then the member's process and any proxy in front of it.",
    source: savedSource,
  }));
}
