import { copyString } from './line-meta.ts';
import { type HostLine, parseLogTime } from './log-entry.ts';
import { classifyProgram, etcdUnit, isEtcdPod } from './programs.ts';

/** The container or service that the following lines are about. `facts` starts with the one that says it is down. */
type Subject = { readonly name: string; readonly indent: number; readonly facts: string[] };

/** A name in a field, above an indented block, or after the bullet of systemctl. */
const heading = /^(?:(?:- )?(?:[Nn]ame:|ID) +([\w.-]+)$|(etcd[\w-]*):$|(?:\S{1,3} )?([\w@.-]+)\.service(?: - |$))/;
/** Only the current state counts. A container that runs fine keeps its `Last State` forever. */
const downState =
  /^(?:state:? +(?:waiting|terminated|failed|container_exited)|(?:waiting|terminated):|ready: +false|health +fail|active: (?:failed|activating \(auto|inactive .*since).{0,120})$/i;
const detail = /^(?:(?:reason|last state|exit ?code|restart ?count): +\w{1,40}|last health message .{1,300})$/i;
const maxFacts = 8;

const podField = /^[ -]*(?:Name|namespace|lastState|apiVersion)/;
const podRow = /^(?:([a-z\d-]+) +)?(?:pod\/)?([a-z\d.-]+) +0\/\d +(?!Completed)[A-Z]/;
const containerRow = /^[\da-f]{12,13} .* (Running|Up|Exited|Restarting) (?:.* )? (etcd\d*(?: +\d+ |$)|k8s_etcd_)/;
const jsonField = /"(name|namespace|state|lastState|ready|reason|exitCode|restartCount)": ?"?([\w.-]{0,253})/g;
const maxLineLength = 500;

/** Reads a supervisor's status, in which one line names etcd and another says that it is down. */
export function createStatusReader(quotedIn: string): (text: string) => HostLine | undefined {
  let subject: Subject | undefined;
  let pod = { namespace: '', name: '' };
  let isInLastState = false;
  /** In YAML and JSON, the last state precedes the name of its container. */
  let lastReason: string | undefined;
  /** A runtime lists the newest container first, and keeps the ones that it replaced. */
  let hasContainerRow = false;

  function quote(text: string, extra: Partial<HostLine> = {}): HostLine {
    const message = copyString(text.replace(/\s+/g, ' '));
    return { level: 'error', message, fields: {}, quotedIn, report: 'failure', ...extra };
  }

  function readRow(text: string): HostLine | undefined {
    const [, namespace = '', name] = podRow.exec(text) ?? [];
    if (name !== undefined) return isEtcdPod(name) ? quote(text, { pod: `${namespace}/${name}` }) : undefined;
    const state = hasContainerRow ? undefined : containerRow.exec(text)?.[1];
    hasContainerRow ||= state !== undefined;
    return state === 'Exited' || state === 'Restarting' ? quote(text) : undefined;
  }

  function trackPod(text: string, indent: number): void {
    if (/^(?:- )?(?:apiVersion:|Name: )/.test(text) && indent === 0) pod = { namespace: '', name: '' };
    const [, key, value = ''] = /^(name(?:space)?): +(\S+)$/i.exec(text) ?? [];
    if (key !== undefined) pod[key.length === 4 ? 'name' : 'namespace'] ||= value;
    if (/^(?:lastState|state|name):/.test(text)) isInLastState = text.startsWith('last');
    if (text.startsWith('lastState:')) lastReason = undefined;
    if (isInLastState && text.startsWith('reason:') && detail.test(text)) lastReason = `last ${text}`;
  }

  function trackSubject(text: string, indent: number): void {
    if (subject !== undefined && indent < subject.indent) subject = undefined;
    const [, field, block, unit] = heading.exec(text) ?? [];
    const name = field ?? block ?? unit;
    if (name === undefined) return;
    // A backup job can have a container that is named after etcd's image.
    const isOtherPod = unit === undefined && classifyProgram(pod.name).kind === 'other';
    const isEtcd = name.includes('etcd') && etcdUnit.test(name) && !isOtherPod && !text.startsWith('Name:');
    subject = isEtcd ? { name, indent: indent + Number(block !== undefined), facts: [] } : undefined;
  }

  function readFact(text: string, { name, facts }: Subject): HostLine | undefined {
    const isUpdate = facts.length > 0;
    if (isInLastState || facts.length >= maxFacts || !(isUpdate ? detail : downState).test(text)) return undefined;
    facts.push(text, ...(isUpdate || lastReason === undefined ? [] : [lastReason]));
    return quote(`${name}: ${facts.join(', ')}`, {
      at: text.startsWith('Active:') ? parseLogTime(text) : undefined,
      report: text.startsWith('Active: inactive') ? 'stop' : 'failure',
      pod: pod.namespace === '' ? undefined : `${pod.namespace}/${pod.name}`,
      isUpdate,
    });
  }

  function readLine(line: string): HostLine | undefined {
    if (line.length > maxLineLength) return undefined;
    const hasName = line.includes('etcd');
    const isNeeded = hasName || subject !== undefined || isInLastState || podField.test(line);
    if (!isNeeded && (pod.name !== '' || !line.includes('name:'))) return undefined;
    const text = line.trim();
    if (text === '') return undefined;
    const indent = line.search(/\S/);
    trackPod(text, indent);
    trackSubject(text, indent);
    return (subject && readFact(text, subject)) ?? (hasName ? readRow(text) : undefined);
  }

  return (text) => {
    if (!text.startsWith('{') || !/"name": ?"etcd"/.test(text)) return readLine(text);
    // A JSON document arrives as one line.
    pod = { namespace: '', name: '' };
    const lines = [...text.matchAll(jsonField)].flatMap(([, key, value]) => readLine(`${key}: ${value}`) ?? []);
    subject = undefined;
    const last = lines.at(-1);
    return last && { ...last, isUpdate: false };
  };
}
