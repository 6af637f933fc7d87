import type { Trouble } from '../troubles/trouble.ts';
import { recordedTroubles } from '../troubles/troubles.ts';
import type { Play, PlayStage } from './play.ts';

/** The troubles that people have reported, as incidents. */
export const reported: Readonly<Record<string, Play>> = Object.fromEntries(
  recordedTroubles.map(([name, trouble]) => [name, playOf(trouble)]),
);

function playOf({ cluster, load, isFound, begin, lingers }: Trouble): Play {
  const make = async (stage: PlayStage) => {
    const fault = await begin(stage.cluster);
    stage.heal(fault.heal);
    stage.later(() => fault.close?.());
    return fault.endpoints ?? stage.cluster.endpoints;
  };
  const play = { cluster, load, seconds: 60, healedSeconds: lingers && lingers[0] + 25 };
  return isFound
    ? { ...play, calmSeconds: 0, endpoints: make, begin: async () => {} }
    : { ...play, begin: async (stage) => void (await make(stage)) };
}
