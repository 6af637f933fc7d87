import type { Connection } from '../connection.ts';
import { EtcdError } from '../etcd-error.ts';
import type { PasswordRule } from './password-rule.ts';

/** Gets a token from one endpoint; undefined when authentication is off there. */
export type Authenticate = (user: { name: string; password: string }) => Promise<string | undefined>;

/**
 * The token of one user, shared by the clients of all members. Each Authenticate costs the cluster a raft proposal and a password hash:
 * it is called once, again when a server refused the token, and after a wrong password only every 30 seconds.
 */
export type Tokens = ReturnType<typeof createTokens>;

const wrongPasswordMs = 30_000;

/** The token of the user of a connection; without a user there is none. */
export function createTokens(
  user: Connection['user'],
  rule: PasswordRule = () => undefined,
  now: () => number = () => performance.now(),
) {
  let current: Promise<string | undefined> | undefined;
  let value: string | undefined;
  let refusal: { readonly error: EtcdError; readonly at: number } | undefined;
  return {
    /** Why an endpoint gets neither password nor token; undefined when it may get them, or when there is no user. */
    whyNotSent: user === undefined ? () => undefined : rule,
    get: async (authenticate: Authenticate) => {
      if (user === undefined) return undefined;
      if (refusal !== undefined && now() - refusal.at < wrongPasswordMs) throw refusal.error;
      const asked = current ?? authenticate(user);
      current = asked;
      try {
        value = await asked;
        refusal = undefined;
        return value;
      } catch (caught) {
        const error = withDoubt(caught, user.doubt);
        if (current === asked) current = undefined;
        if (error instanceof EtcdError && error.kind === 'auth') refusal = { error, at: now() };
        throw error;
      }
    },
    /** To be called when a server refused this token: the next `get` gets a new one. */
    refused: (token: string | undefined) => {
      if (token === value) current = undefined;
    },
  };
}

function withDoubt(error: unknown, doubt: string | undefined): unknown {
  if (doubt === undefined || !(error instanceof EtcdError) || error.errorCode !== 'wrong-password') return error;
  const { kind, grpcCode } = error;
  return new EtcdError(kind, `authentication failed: ${doubt}`, { cause: error, code: 'wrong-password', grpcCode });
}
