import { conditionsOf } from '../../model/checks/conditions.ts';
import { clientErrors, errorsOf, handledCalls, refusalKinds } from '../../model/sample/client-errors.ts';
import { total } from '../../model/sample/series-index.ts';
import type { ClusterView } from '../../model/view/view.ts';

/** The calls of one method that a member has refused with one gRPC code since its start. */
export type CountedRefusal = {
  readonly member: string;
  readonly method: string;
  readonly code: string;
  readonly count: number;
  /** Each got one of these, the most likely first. */
  readonly messages: readonly string[];
};

/** Those with most calls first. */
export function countedRefusals(view: ClusterView): readonly CountedRefusal[] {
  const { users } = conditionsOf(view);
  const all = view.members.flatMap(({ label: member, sample: { metrics } }) =>
    Object.values(refusalKinds).flatMap((kind) =>
      kind.where.grpc_method.flatMap((method) => {
        const count = metrics && total(metrics.set, handledCalls, { ...kind.where, grpc_method: method });
        if (!count) return [];
        const messages = errorsOf(kind, [method], users).errors.map((id) => clientErrors[id].message);
        return { member, method, code: kind.where.grpc_code, count, messages };
      }),
    ),
  );
  return all.toSorted((a, b) => b.count - a.count);
}
