import { makePage, type Page } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

/** Builds the counter of the gRPC calls that returned `code`. */
export const makeCallsPage = (method: string, code: string, count: number): Page => ({
  [`grpc_server_handled_total{grpc_code="${code}",grpc_method="${method}",grpc_type="unary"}`]: count,
});

const simulateRefusals = (...calls: readonly (readonly [method: string, code: string])[]): readonly ClusterSample[] =>
  simulateSamples(20, (at) => ({
    b: { page: makePage(at, Object.assign({}, ...calls.map(([method, code]) => makeCallsPage(method, code, at * 7)))) },
  }));

export const requestsRefused: readonly (readonly ClusterSample[])[] = [
  simulateRefusals(['Txn', 'InvalidArgument']),
  simulateRefusals(['Authenticate', 'InvalidArgument'], ['Range', 'PermissionDenied'], ['Range', 'Unauthenticated']),
  simulateRefusals(['Put', 'NotFound'], ['LeaseGrant', 'OutOfRange'], ['Range', 'OutOfRange']),
];
