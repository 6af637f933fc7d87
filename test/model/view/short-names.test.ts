import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { shortenNames } from '../../../src/model/view/short-names.ts';
import { measureWidth } from '../../../src/text/width.ts';

const listShortNames = (names: readonly string[]) => {
  const short = shortenNames(names);
  return names.map((name) => short.get(name));
};

describe('short names', () => {
  test.each([
    ['short ones as they are', ['cp-1', 'cp-2'], ['cp-1', 'cp-2']],
    ['kubeadm', ['k8s-control-plane-1', 'k8s-control-plane-2'], ['plane-1', 'plane-2']],
    ['kind', ['kind-control-plane', 'kind-control-plane2'], ['plane', 'plane2']],
    ['minikube', ['minikube', 'minikube-m02', 'minikube-m03'], ['minikube', 'm02', 'm03']],
    [
      'EC2',
      ['ip-10-0-11-23.eu-central-1.compute.internal', 'ip-10-0-12-7.eu-central-1.compute.internal'],
      ['11-23', '12-7'],
    ],
    ['K3s, RKE2', ['master-a-0a1b2c3d', 'master-b-99ffee00'], ['master-a', 'master-b']],
    ['a StatefulSet', ['etcd-0.etcd.db.svc', 'etcd-1.etcd.db.svc'], ['etcd-0', 'etcd-1']],
    ['one node in two domains', ['etcd.fra.example.com', 'etcd.ams.example.com'], ['etcd.fra', 'etcd.ams']],
    ['only a name', ['ip-10-0-11-23.eu-central-1.compute.internal'], ['11-23']],
    [
      'wide characters',
      ['東京データセンター制御平面一号', '東京データセンター制御平面二号', '東京データセンター制御平面三号'],
      ['~平面一号', '~平面二号', '~平面三号'],
    ],
    ['wide characters that fit', ['東京一号', '東京二号'], ['東京一号', '東京二号']],
    ['no word of their own', ['kubernetesmaster01', 'kubernetesmaster02'], ['~smaster01', '~smaster02']],
  ])('%s', (_, names, short) => expect(listShortNames(names)).toEqual(short));

  test('stay distinct and are at most ten columns wide', async () => {
    const word = fc.constantFrom(
      'a',
      'b',
      'eu',
      'node',
      'control',
      '1',
      '12',
      '0a1b2c3d',
      '~',
      '東京',
      '制御平面一',
      '',
    );
    const name = fc
      .array(fc.tuple(word, fc.constantFrom('-', '.', '_', '')), { minLength: 1, maxLength: 9 })
      .map((parts) => parts.flat().join(''));
    await fc.assert(
      fc.property(fc.uniqueArray(name, { maxLength: 12 }), (names) => {
        const short = listShortNames(names);
        expect(new Set(short).size).toBe(names.length);
        expect(short.filter((one) => measureWidth(one ?? '') > 10)).toEqual([]);
      }),
      { numRuns: 2000 },
    );
  });
});
