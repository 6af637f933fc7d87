import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { faults } from '../../lab/faults/catalogue.ts';
import { healthyHeadline, injectFault } from '../../lab/faults/fault.ts';
import { extractHeadline } from '../../lab/terminal/headline.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { sleep } from '../../lab/wait.ts';
import type { CauseId } from '../../src/model/view/cause.ts';
import type { ClusterLoad } from './cluster-load.ts';
import { playMaintenance, startKubelets } from './maintenance.ts';
import type { Size } from './top.ts';

/** A recorded run on a cluster of its own. `Name` lists the moments that it notes. */
export type Script<Name extends string> = {
  readonly name: string;
  /** `top` gets only a kubeconfig, for a stand-in API server that forwards to the real members. */
  readonly isFromLaptop?: true;
  /** Runs before the recording starts. */
  readonly prepare?: (cluster: LabCluster) => Promise<void>;
  readonly play: (stage: Stage<Name>) => Promise<void>;
};

/** A run, and the pictures that are drawn from its recording. */
export type Scene = Script<Moment> & {
  /** The only problem that the pictures should show. */
  readonly cause: CauseId;
  readonly pictures: readonly Picture[];
};

/** `terminal` shows the `top` that records the scene. */
export type Stage<Name extends string = Moment> = {
  readonly cluster: LabCluster;
  readonly load: ClusterLoad;
  readonly terminal: Terminal;
  /** Names the current time, so that a picture can refer to it. */
  readonly note: (moment: Name) => void;
};

export type Moment = 'healthy' | 'incident' | 'end';

export type Picture = {
  readonly file: string;
  readonly title: string;
  readonly size: Size;
  readonly moment: Moment;
  /** Animates the time between two moments. `moment` is then the frame for viewers without animation. */
  readonly animation?: readonly [from: Moment, to: Moment];
  /** Opens the log view, on the member that has the scene's problem. */
  readonly showsLog?: true;
};

/** A picture from a stored recording, for a fault that needs real hosts. */
export type Opening = Omit<Picture, 'moment'> & { readonly recording: string; readonly seconds: number };

export const afterOutage: Opening = {
  file: 'top-after-outage.svg',
  title: 'etcdoc top, opened two minutes after two nodes lost power',
  size: { columns: 120, rows: 36 },
  recording: 'test/fixtures/recordings/after-outage/after-power-loss.ndjson.gz',
  seconds: 10,
};

const slowDiskTitle = 'etcdoc top: one member has a slow disk';

export const scenes: readonly Scene[] = [
  {
    name: 'slow-disk',
    cause: 'slow-disk',
    play: playSlowDisk,
    pictures: [
      {
        file: 'top-healthy.svg',
        title: 'etcdoc top: a healthy cluster after a rollout',
        size: { columns: 120, rows: 40 },
        moment: 'healthy',
      },
      { file: 'top-120x40.svg', title: slowDiskTitle, size: { columns: 120, rows: 40 }, moment: 'incident' },
      { file: 'top-80x24.svg', title: slowDiskTitle, size: { columns: 80, rows: 24 }, moment: 'incident' },
      {
        file: 'top.svg',
        title: 'etcdoc top: the disk of a member becomes slow and recovers',
        size: { columns: 110, rows: 40 },
        moment: 'incident',
        animation: ['healthy', 'end'],
      },
      {
        file: 'top-log.svg',
        title: "etcdoc top: etcd's log on the member that has a slow disk",
        size: { columns: 120, rows: 18 },
        moment: 'incident',
        showsLog: true,
      },
    ],
  },
  {
    name: 'writers',
    cause: 'runaway-writer',
    play: playRunawayWriter,
    pictures: [
      {
        file: 'top-writers.svg',
        title: 'etcdoc top: a client writes the same objects repeatedly',
        size: { columns: 100, rows: 30 },
        moment: 'end',
      },
    ],
  },
  {
    name: 'laptop',
    cause: 'slow-disk',
    isFromLaptop: true,
    play: playSlowDisk,
    pictures: [
      {
        file: 'top-laptop.svg',
        title: 'etcdoc top with only a kubeconfig: one member has a slow disk',
        size: { columns: 100, rows: 30 },
        moment: 'incident',
      },
    ],
  },
  {
    name: 'maintenance',
    cause: 'planned-reboot',
    play: playReboots,
    pictures: [
      {
        file: 'top-maintenance.svg',
        title: 'etcdoc top: a cordoned node reboots',
        size: { columns: 120, rows: 30 },
        moment: 'end',
      },
    ],
  },
];

/** The healthy part ends when the charts at 120 columns are nearly full, just before their time scale changes. */
async function playSlowDisk({ cluster, load, terminal, note }: Stage): Promise<void> {
  await sleep(104_000);
  await load.rollOut();
  await sleep(54_000);
  note('healthy');
  await sleep(4_000);
  const slowDisk = await injectFault(faults['slow-disk-follower'], cluster);
  await waitForHeadline(terminal, /slow disk/);
  await sleep(26_000);
  note('incident');
  await slowDisk.recover();
  await waitForHeadline(terminal, healthyHeadline);
  await sleep(8_000);
}

/** etcdoc needs a baseline to detect a runaway writer. */
async function playRunawayWriter({ cluster, terminal, note }: Stage): Promise<void> {
  await sleep(80_000);
  note('healthy');
  const runaway = await injectFault(faults.runaway, cluster);
  await waitForHeadline(terminal, /label-sync writes/);
  await sleep(16_000);
  void runaway.recover();
}

async function playReboots({ cluster, terminal, note }: Stage): Promise<void> {
  await createFakeKubernetes(cluster).addNodes();
  const stopKubelets = startKubelets(cluster);
  await sleep(20_000);
  note('healthy');
  await playMaintenance(cluster, terminal).finally(stopKubelets);
}

export async function waitForHeadline(terminal: Terminal, pattern: RegExp): Promise<void> {
  await terminal.until((screen) => pattern.test(extractHeadline(screen)), `a headline like ${pattern}`, 90_000);
}
