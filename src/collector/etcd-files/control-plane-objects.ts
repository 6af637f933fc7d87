import { shorten } from '../../text/shorten.ts';
import { labelsOf, partAt, readObject, textAt, timeAt } from './object-part.ts';

// The numbers are those of generated.proto in k8s.io/api (coordination/v1) and k8s.io/apimachinery (meta/v1).

/** All that is kept of a Lease. Times are wall ms, by the clock of who holds it. */
export type LeaseState = {
  /** '' when nobody holds it. */
  readonly holder: string;
  readonly acquiredAt: number | undefined;
  readonly renewedAt: number | undefined;
  readonly seconds: number | undefined;
  /** An API server labels its lease with its host and with the program that it is. */
  readonly host: string | undefined;
  readonly program: string | undefined;
};

/** Undefined when the value cannot be read, here and below. */
export const leaseStateOf = (value: Uint8Array): LeaseState | undefined =>
  readObject(value, 'Lease', (lease) => {
    const [spec, labels] = [partAt(lease, 'spec', 2), labelsOf(lease)];
    const seconds = Number(partAt(spec, 'leaseDurationSeconds', 2));
    return {
      holder: shorten(textAt(spec, 'holderIdentity', 1)),
      acquiredAt: timeAt(spec, 'acquireTime', 3),
      renewedAt: timeAt(spec, 'renewTime', 4),
      seconds: seconds > 0 && seconds < 2 ** 31 ? seconds : undefined,
      host: labels.get('kubernetes.io/hostname'),
      program: labels.get('apiserver.kubernetes.io/identity'),
    };
  });

const rolePrefix = 'node-role.kubernetes.io/';

/** The roles of a Node: `control-plane`, `etcd`. */
export const nodeRolesOf = (value: Uint8Array): readonly string[] | undefined =>
  readObject(value, 'Node', (node) =>
    [...labelsOf(node)].flatMap(([name, said]) =>
      name.startsWith(rolePrefix) && said !== 'false' ? [name.slice(rolePrefix.length)] : [],
    ),
  );
