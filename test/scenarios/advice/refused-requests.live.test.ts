import { expect, test } from 'vitest';
import { createEtcdApi } from '../../../lab/clients/etcd-api.ts';
import { openChannel } from '../../../lab/clients/grpc.ts';
import {
  pickMember,
  type RepeatingClient,
  repeatCall,
  sendOversizedWrites,
} from '../../../lab/clients/misbehaving-clients.ts';
import { encodeMessage } from '../../../lab/clients/protobuf.ts';
import { addUser } from '../../../lab/cluster/auth.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import { retryUntilPassing } from '../../cli/check/run-check.ts';
import { setUpLab } from '../lab.ts';

const lab = setUpLab();
const versions = filterTestable('3.4', '3.7');

/** Runs a command against this member and returns the output as one line. */
async function runCommand({ clientUrl }: LabMember, ...words: readonly string[]): Promise<string> {
  const { stdout } = await runProgram([
    ...words,
    '--endpoints',
    clientUrl,
    '--daemon-port',
    '0',
    '--command-timeout',
    '30s',
  ]);
  return stdout.replaceAll(/\s+/g, ' ');
}

/** Waits until `check` prints the expected text and every error that the clients received. */
const waitForCheckOutput = (
  member: LabMember,
  clients: readonly RepeatingClient[],
  words: readonly RegExp[],
  ...flags: string[]
) =>
  eventually(
    async () => {
      const output = await runCommand(member, 'check', '-v', ...flags);
      for (const wanted of words) expect(output).toMatch(wanted);
      for (const error of clients.flatMap(({ errors }) => [...errors])) expect(output).toContain(`"${error}"`);
      return true;
    },
    { label: 'the refusals in a check', timeoutMs: 90_000 },
  );

function openMemberChannel({ clientUrl }: LabMember) {
  const channel = openChannel(clientUrl, undefined);
  lab.keep({ stop: async () => channel.close() });
  return channel;
}

test.each(versions)(
  'etcd %s: reports oversized requests, compacted revisions and missing leases with the client-facing error',
  async (version) => {
    const member = pickMember(await lab.cluster({ version }), 0);
    for (const value of 'abc') await member.api.put('key', value);
    await member.api.compact(4n);
    const channel = openMemberChannel(member);
    const oldRead = encodeMessage([
      [1, 'key'],
      [4, 2],
    ]);
    const oldWatch = encodeMessage([
      [1, 'key'],
      [3, 2],
    ]);
    const clients = [
      sendOversizedWrites(member),
      repeatCall(9, () => channel.call('etcdserverpb.KV/Range', oldRead)),
    ].map(lab.keep);
    lab.keep(repeatCall(9, () => member.api.leaseKeepAlive(77n)));
    const watches = openMemberChannel(member);
    lab.keep(
      repeatCall(9, () => watches.call('etcdserverpb.Watch/Watch', encodeMessage([[1, oldWatch]]), { deadlineMs: 50 })),
    );

    await waitForCheckOutput(member, clients, [
      /\[requests-refused/,
      /compacted revision/,
      /lease not found/,
      /watches/,
    ]);
    expect(clients.flatMap(({ errors }) => [...errors])).toHaveLength(3);
  },
);

test.each(versions)("etcd %s: reports unauthorized clients, but not etcdoc's own calls", async (version) => {
  const cluster = await lab.cluster({ version, auth: { password: 'secret' } });
  const member = pickMember(cluster, 0);
  await addUser(cluster, 'guest', 'secret');
  expect(await runCommand(member, 'check', '-v')).not.toContain('[requests-refused');

  const token = await member.api.authenticate('guest', 'secret');
  const channel = openMemberChannel(member);
  const clients = [undefined, token, 'unknown.1'].map((one) =>
    lab.keep(repeatCall(9, () => createEtcdApi(channel, () => one).put('/app/config/a', 'v'))),
  );
  await waitForCheckOutput(
    member,
    clients,
    [/\[requests-refused/, /user name is empty/, /permission denied/, /invalid auth token/],
    '--user',
    'root:secret',
  );

  const output = await retryUntilPassing(async () => {
    const text = await runCommand(member, 'diagnose', 'clients', '--log-file', member.logFile, '--user', 'root:secret');
    expect(text).toMatch(/Put \d+ .*?"etcdserver: permission denied"/);
    return text;
  });
  expect(output).toMatch(/rejected Put \d+ times: "etcdserver: permission denied"/);
  expect(output).toMatch(/In the log \d+ times: "etcdserver: permission denied", for user guest, for \/app\/config\//);
  expect(output).toMatch(/In the log \d+ times: "etcdserver: invalid auth token"/);
  expect(output).not.toContain('unknown.1');
  expect(output).not.toMatch(/127\.0\.0\.1 etcd /);
});

test('reports rejections from all members without access to any host', async () => {
  const cluster = await lab.cluster({ members: 3 });
  const { api, name } = pickMember(cluster, 1);
  await expect(api.put('large', new Uint8Array(1_700_000))).rejects.toThrow();
  const endpoints = ['--endpoints', cluster.endpoints.join(), '--daemon-port', '0'];
  await retryUntilPassing(async () => {
    const { stdout } = await runProgram(['diagnose', 'clients', ...endpoints]);
    expect(stdout).toMatch(new RegExp(`${name} .*Put .*"etcdserver: request is too large"`));
  });
});
