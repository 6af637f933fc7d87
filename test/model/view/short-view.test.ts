import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView, makeTroubledView } from '../../../lab/samples/views.ts';
import { shortenNamesInText, shortenViewNames } from '../../../src/model/view/short-names.ts';
import { toStepTexts } from '../steps.ts';

const node = 'k8s-control-plane-1';
const view = makeClusterView([makeMemberView(node), makeMemberView('k8s-control-plane-10')]);
const troubled = makeTroubledView('b');

test.each([
  [`${node} leads, k8s-control-plane-10: down (${node})`, 'plane-1 leads, plane-10: down (plane-1)'],
  // Here the member name is only part of an address, a pod name or another name.
  [`https://${node}:2379 ${node}:2380 etcd-${node} ${node}.example.com ${node}0x`, undefined],
])('%s', (text, expected = text) => expect(shortenNamesInText(text, view)).toBe(expected));

test('a step uses the short member name and keeps its command', () => {
  const [cause] = troubled.causes;
  if (!cause) throw new Error('the view has a cause');
  const next = [{ where: `on ${node}`, command: `ping -c 20 ${node}` }, `bring ${node} back first`];
  const [short] = shortenViewNames({ ...view, causes: [{ ...cause, next, do: next }] }).causes;
  expect(toStepTexts(short?.next)).toEqual([`on plane-1: ping -c 20 ${node}`, 'bring plane-1 back first']);
  expect(short?.do).toEqual(short?.next);
});

test("a cause still explains the view's findings", () => {
  const { findings, causes } = shortenViewNames({ ...troubled, members: view.members });
  expect(findings).not.toBe(troubled.findings);
  const explained = causes.flatMap(({ explains }) => explains);
  expect(explained.length).toBeGreaterThan(0);
  expect(explained.filter((finding) => !findings.includes(finding))).toEqual([]);
});

test('a view whose names are short is left as it is', () => {
  expect(shortenViewNames(troubled)).toBe(troubled);
});
