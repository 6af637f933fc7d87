import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { extractHeadline } from '../../lab/terminal/headline.ts';
import type { ServerLogPage } from '../../src/model/view/server-log.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { type Frame, renderAnimatedSvg } from './animated-svg.ts';
import { findNoise } from './noise.ts';
import { getLogFile, getRecordingFile, readMomentTimes } from './record-scenes.ts';
import { captureMonitor, replayRecording } from './recorded-screen.ts';
import { foldSavedLog } from './saved-log.ts';
import type { Moment, Opening, Picture, Scene } from './scenes.ts';
import { renderScreenSvg } from './screen-svg.ts';

/** `flaws` are the reasons not to publish the picture. */
export type DrawnPicture = { readonly svg: string; readonly flaws: readonly string[] };

/** A frame with a new headline is shown longer, so that it can be read. */
const defaultFrameSeconds = 0.6;
const newHeadlineSeconds = 3;

/** Draws a picture from the scene's recording in `directory`. A moment shows the last sample before it. */
export async function drawPicture(scene: Scene, picture: Picture, directory: string): Promise<DrawnPicture> {
  const { size, title, moment, animation } = picture;
  const file = getRecordingFile(scene, directory);
  const times = readMomentTimes(scene, directory);
  const sampleTimes = await Array.fromAsync(replayRecording(file), ({ view }) => view.at);
  const findSampleTime = (name: Moment) => sampleTimes.findLast((at) => at <= (times[name] ?? 0)) ?? 0;
  const [from, to] = animation ?? [moment, moment];
  const staged = { cause: scene.cause, healthyAt: findSampleTime('healthy') };
  const frames: Frame[] = [];
  const flaws = new Set<string>();
  let posterIndex = 0;
  let lastHeadline = '';
  for await (const { monitor, view } of replayRecording(file)) {
    if (view.at < findSampleTime(from)) continue;
    if (view.at > findSampleTime(to)) break;
    const log = picture.showsLog && (await foldAffectedLog(scene, view, staged.healthyAt, directory));
    const { screen, text } = await captureMonitor(monitor, size, 'dark', log);
    for (const flaw of findHostNames(text)) flaws.add(flaw);
    if (view.at === findSampleTime(moment)) posterIndex = frames.length;
    // Earlier frames can show a symptom of the staged problem before its cause is known.
    if (view.at === findSampleTime(to)) for (const flaw of findNoise(view, staged)) flaws.add(flaw);
    const headline = extractHeadline(text);
    frames.push({ screen, seconds: headline === lastHeadline ? defaultFrameSeconds : newHeadlineSeconds });
    lastHeadline = headline;
  }
  const poster = frames[posterIndex];
  if (poster === undefined) throw new Error(`${file} has no sample for ${picture.file}`);
  const appearance = { title, theme: 'dark' } as const;
  if (animation === undefined) return { svg: renderScreenSvg(poster.screen, appearance), flaws: [...flaws] };
  return { svg: renderAnimatedSvg(frames, appearance, posterIndex), flaws: [...flaws] };
}

/** Draws the screen of a `top` that has been open for a few seconds. */
export async function drawOpening({ recording, seconds, size, title }: Opening): Promise<DrawnPicture> {
  let firstAt: number | undefined;
  for await (const { monitor, view } of replayRecording(join(import.meta.dirname, '../..', recording))) {
    firstAt ??= view.at;
    if (view.at - firstAt < seconds * 1000) continue;
    const { screen, text } = await captureMonitor(monitor, size, 'dark');
    return { svg: renderScreenSvg(screen, { title, theme: 'dark' }), flaws: findHostNames(text) };
  }
  throw new Error(`${recording} is shorter than ${seconds} seconds`);
}

/** Returns the log of the member that has the scene's problem, from the time `from` on. */
function foldAffectedLog(scene: Scene, view: ClusterView, from: number, directory: string): Promise<ServerLogPage> {
  const cause = view.causes.find(({ cause }) => cause === scene.cause);
  const member = view.members.find(({ label }) => label === cause?.subjectName);
  if (member === undefined) throw new Error(`no member has the problem ${scene.cause}`);
  return foldSavedLog(getLogFile(scene, member.label, directory), member.id, { from, to: view.at });
}

function findHostNames(text: string): string[] {
  const flaws: string[] = [];
  if (text.split(/[^\w.-]+/).includes(hostname())) flaws.push('the name of this machine');
  if (text.includes(`${tmpdir()}/`) || text.includes('etcdoc-lab')) flaws.push('a path or name of the lab');
  return flaws;
}
