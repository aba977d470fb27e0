'use strict';
/* Shows a running cluster. The page draws each response of "balsa ui", and then stands still. */

const $ = id => document.getElementById(id);
const PERIOD = 2000;
const FLIGHT = 900;
const NO_DATA = 'This page gets no data. Start balsa ui or the demo again, and open the address that it prints.';
const picture = new Picture($('picture'));
const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const precise = new Intl.NumberFormat('en', {maximumSignificantDigits: 2});
let latest;
let receivedAt = 0;
let landing;
let isPaused = false;
/** Whether the last request has failed. */
let isLost = false;
/** Whether the page has not stopped asking since the last response. */
let isCurrent = false;
let wake;

const sentence = text => text && (/[.!?…]$/.test(text) ? text : `${text}.`);

/** Returns the local time, and for earlier days also the date. */
function clock(time) {
  const date = new Date(time);
  const isToday = date.toDateString() === new Date().toDateString();
  return isToday ? date.toLocaleTimeString('en-GB') : date.toLocaleString('en-GB', {day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit'});
}

function duration(millis) {
  const seconds = Math.round(millis / 1000);
  return seconds < 120 ? `${seconds} s` : seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

// ---- the picture

const isSilent = member => member.silence !== null && !member.isHidden;

function role(member) {
  if (isSilent(member)) return member.ageMillis === undefined ? 'silent' : `silent for ${duration(member.ageMillis)}`;
  return member.isHidden ? 'not reached' : member.isVoter ? member.role : 'learner';
}

/** A pulse on a link stands for all entries since the last response. So an idle cluster stands still. */
function pulses({members, leader}) {
  const now = performance.now();
  const {term} = members.find(m => m.id === leader) ?? {};
  return members.filter(m => leader && m.id !== leader && !isSilent(m) && m.entries > 0).map(m => (
    {id: `${now}${m.id}`, from: leader, to: m.id, tone: 'quiet', term, sentAt: now, arrivesAt: now + FLIGHT}));
}

function drawPicture(data) {
  const {members, leader} = data;
  const frame = {
    now: performance.now(),
    nodes: members.map(m => ({
      id: m.id,
      tone: isSilent(m) ? 'silent' : m.id === leader ? 'leading' : m.role?.includes('candidate') ? 'busy' : 'calm',
      role: role(m),
      term: m.term ?? '?',
      isProblem: Boolean(m.problem),
      note: m.replicationMillis && !isSilent(m) ? `${precise.format(m.replicationMillis)} ms` : '',
    })),
    cuts: members.filter(m => leader && isSilent(m)).flatMap(m => [{from: leader, to: m.id}, {from: m.id, to: leader}]),
    messages: still.matches ? [] : pulses(data),
  };
  picture.show(frame);
  picture.fly();
  clearTimeout(landing);
  landing = setTimeout(() => picture.show({...frame, messages: []}), FLIGHT);
}

// ---- members

/** The scale of the log bars is logarithmic, so that 3 missing entries look harmless and 3,000 do not. */
const RANGE = 10000;
const CALM = 50;
const place = behind => behind < 10 ? 100 : 100 * (1 - Math.log10(1 + Math.min(behind, RANGE) / CALM) / Math.log10(1 + RANGE / CALM));
const TICKS = [[RANGE, '10,000 behind'], [1000, '1,000'], [100, '100'], [0, '0']];

function bar(member, newest) {
  const part = (type, from, to) => {
    const e = make('i', type);
    e.style.left = type === 'applied' ? `min(${from}%, 100% - 6px)` : `${from}%`;
    if (to !== undefined) e.style.width = `${Math.max(0, to - from)}%`;
    return e;
  };
  const at = index => place(newest - index);
  const e = paint(make('div', 'bar', ...TICKS.slice(1, 3).map(([behind]) => part('grid', place(behind)))), member.term);
  if (member.last === undefined) return e;
  e.append(part(`done ${isSilent(member) ? 'old' : ''}`, 0, at(member.committed)));
  if (at(member.last) - at(member.committed) > 1.5) e.append(part('open', at(member.committed), at(member.last)));
  if (member.snapshot > 0) e.append(part('snapshot', at(member.snapshot)));
  e.append(part('applied', at(member.applied)));
  e.title = ['last', 'committed', 'applied', 'snapshot'].map(name => `${name} ${whole.format(member[name])}`).join(', ');
  return e;
}

function health(member) {
  if (isSilent(member)) return '✕ silent';
  if (member.isHidden) return 'unknown';
  return member.health !== 'OK' ? `▲ ${member.health.toLowerCase().replaceAll('_', ' ')}` : member.problem ? '▲ problem' : '✓ OK';
}

/** Returns why a member needs attention, or an empty text. */
function problem(member) {
  const age = member.ageMillis === undefined ? '' : ` These facts are ${duration(member.ageMillis)} old.`;
  if (member.silence !== null) return `${sentence(member.silence)}${age}`;
  return sentence(member.problem);
}

function memberRows(member, leader, newest) {
  const cell = (type, ...content) => make('td', type, ...content);
  const isBad = isSilent(member) || Boolean(member.problem);
  const number = (value, format, unit) => value == null ? '–' : `${format.format(value)}${unit}`;
  const dot = paint(make('i', `dot ${member.id === leader ? 'leading' : ''}`), member.term);
  const body = make('tbody', isBad ? 'bad' : '', make('tr', '',
    cell('', make('b', '', member.id), make('small', 'address', member.address)),
    cell('role', dot, isSilent(member) ? 'unknown' : member.isVoter ? member.role ?? 'unknown' : 'learner'),
    cell('health', health(member)),
    cell('behind', member.id === leader ? '–' : number(member.behind, whole, '')),
    cell('traffic', number(isSilent(member) ? undefined : member.entries, whole, '/s')),
    cell('disk', number(isSilent(member) ? undefined : member.diskMillis, precise, ' ms')),
    cell('log', bar(member, newest))));
  const why = problem(member);
  if (why) {
    const text = cell('', why);
    text.colSpan = 7;
    body.append(make('tr', 'why', text));
  }
  return body;
}

function drawMembers({members, leader}) {
  const newest = Math.max(...members.map(m => m.last ?? 0));
  const axis = make('div', 'axis', ...TICKS.map(([behind, text]) => {
    const e = make('span', '', text);
    e.style.left = `${place(behind)}%`;
    return e;
  }));
  const names = [['', 'Node'], ['role', 'Role'], ['health', 'Health'], ['behind', 'Behind'], ['traffic', 'Entries'], ['disk', 'Disk'], ['log', axis]];
  fill($('members').querySelector('table'), members.map(m => isSilent(m) ? m : {...m, ageMillis: 0}), () => [
    make('thead', '', make('tr', '', ...names.map(([type, name]) => make('th', type, name)))),
    ...members.map(m => memberRows(m, leader, newest))]);
}

// ---- history

/** Replaces only the items that are new or gone. So the others keep the focus, and what the reader has opened. */
function update(list, items, create) {
  const old = new Map([...list.children].map(e => [e.dataset.id, e]));
  items.forEach((item, i) => {
    const e = old.get(item.id) ?? create(item);
    e.dataset.id = item.id;
    old.delete(item.id);
    if (list.children[i] !== e) list.insertBefore(e, list.children[i] ?? null);
  });
  old.forEach(e => e.remove());
}

const line = ({time, node, text, isProblem}) => [
  make('time', '', clock(time)), make('b', '', node), make('span', '', `${isProblem ? '▲ ' : ''}${text}`)];

const evidence = ({evidence: events}) => make('ol', 'evidence', ...events.map(e => make('li', 'line', ...line(e))));

function drawLeaders({leaders}) {
  const items = leaders.map(leader => ({...leader, id: `${leader.term} ${leader.why.answer}`, node: leader.id}));
  update($('leaders').querySelector('ol'), items, ({node, term, time, why}) => make('li', '',
    make('details', '', make('summary', '', make('time', '', time ? clock(time) : ''), paint(make('i', 'dot leading'), term),
      make('b', '', node), make('span', '', `term ${term}`), make('span', 'answer', why.answer)), evidence(why))));
}

/** Asks for the explanation of an event each time the reader opens it, because later events can change it. */
async function explain(id, details) {
  if (!details.open) return;
  const why = await request(`explain/${encodeURIComponent(latest.group)}?${id}`).then(
    found => found ?? {answer: 'No node has this event any more.', evidence: []},
    () => ({answer: NO_DATA, evidence: []}));
  [...details.children].slice(1).forEach(e => e.remove()); // the summary stays, and keeps the focus
  details.append(make('p', '', why.answer), evidence(why));
}

function drawEvents({events}) {
  update($('events').querySelector('ol'), events, event => {
    const details = make('details', '', make('summary', 'line', ...line(event)));
    details.ontoggle = () => explain(event.id, details);
    return make('li', event.isProblem ? 'bad' : '', details);
  });
}

// ---- latencies

const PLACES = {queue: 'in the queue', disk: 'on the disk of the leader', replication: 'on the way to other nodes', apply: 'in the state machine'};

/** The steps of a write follow one another, so each bar begins where the last one ends. */
function drawLatency({latency, leader}) {
  const steps = Object.entries(latency?.steps ?? {});
  const total = steps.reduce((sum, [, ms]) => sum + ms, 0);
  const [longest] = steps.toSorted((a, b) => b[1] - a[1])[0] ?? [];
  $('latency').querySelector('h2').textContent = latency ? `A write takes ${precise.format(total)} ms, mostly ${PLACES[longest]}` : leader ? 'No recent writes seen' : 'No writes without a leader';
  $('latency').querySelector('p').textContent = latency
    ? `Average of the last minute, ${whole.format(latency.count)} writes. 99 of 100 were on a majority after ${precise.format(latency.slowest)} ms.` : '';
  let start = 0;
  $('steps').replaceChildren(...steps.flatMap(([name, ms]) => {
    const e = make('i', name === longest ? 'most' : '');
    e.style.left = `${start / total * 100}%`;
    e.style.width = `${ms / total * 100}%`;
    start += ms;
    return [make('span', '', name), make('div', '', e), make('span', 'ms', `${precise.format(ms)} ms`)];
  }));
}

// ---- the headline

function describe({verdict, problems, warnings = [], groups, hosts}) {
  const [first, ...others] = [...problems, ...warnings];
  const calm = groups ? `${whole.format(groups.length)} groups on ${whole.format(hosts.length)} ${hosts.length > 1 ? 'hosts' : 'host'}` : 'No node reports a problem';
  return {
    text: sentence(verdict[0].toUpperCase() + verdict.slice(1)),
    why: sentence(first ?? calm),
    others,
  };
}

/** The headline and the title of the tab show a verdict only while it is current. */
function drawHeadline() {
  const {group, groups, verdict} = latest ?? {};
  const name = group && group !== 'default' ? group : groups ? 'Balsa hosts' : 'Balsa cluster';
  const show = (title, headline) => {
    document.title = `${name}: ${title}`;
    drawSentence($('say'), headline);
    const {others = []} = headline;
    $('others').hidden = others.length === 0;
    $('others').querySelector('summary').textContent = `${others.length} more`;
    fill($('others').querySelector('ol'), others, () => others.map(text => make('li', '', sentence(text))));
  };
  $('group').textContent = location.hash.slice(1) || name;
  $('back').hidden = !location.hash;
  $('pause').textContent = isPaused ? 'Continue' : 'Pause';
  $('age').textContent = isCurrent ? `Updated every ${PERIOD / 1000} s` : latest ? `Last update at ${clock(receivedAt)}` : '';
  document.body.classList.toggle('lost', isLost);
  if (isLost) {
    show('state unknown', {text: 'The state of the cluster is unknown.', why: NO_DATA});
  } else if (isCurrent) {
    show(verdict, describe(latest));
  } else if (latest) {
    show('not updated', {text: `${isPaused ? 'Paused' : 'Not updated'} since ${clock(receivedAt)}.`, why: `At that time: ${sentence(verdict)}`});
  }
}

// ---- the clock

function draw(data) {
  document.body.classList.toggle('empty', !data.members && !data.groups);
  document.body.classList.toggle('overview', Boolean(data.groups));
  if (data.groups) drawHosts(data);
  if (data.members) {
    const silent = data.members.filter(m => m.isVoter && isSilent(m)).length;
    drawQuorum($('quorum'), {groups: data.voters ? [{yes: data.voters - silent, of: data.voters, text: 'voters respond'}] : []});
    drawPicture(data);
    drawMembers(data);
    drawLeaders(data);
    drawLatency(data);
    drawEvents(data);
  }
}

async function request(path) {
  const response = await fetch(path, {signal: AbortSignal.timeout(10000)});
  return response.json();
}

/** A page that is paused, or that nobody sees, asks nothing. */
const isIdle = () => isPaused || document.hidden;

async function refresh() {
  try {
    latest = await request(`cluster/${encodeURIComponent(location.hash.slice(1))}`);
    receivedAt = Date.now();
    isLost = false;
    draw(latest);
  } catch (error) {
    console.warn(error);
    isLost = true;
  }
  isCurrent = !isLost && !isIdle();
  drawHeadline();
  setTimeout(schedule, PERIOD);
}

function schedule() {
  wake = isIdle() ? schedule : undefined;
  if (!isIdle()) refresh();
}

function onIdleChanged() {
  isCurrent &&= !isIdle();
  drawHeadline();
  wake?.();
}

document.onvisibilitychange = onIdleChanged;
$('pause').onclick = () => {
  isPaused = !isPaused;
  onIdleChanged();
};

$('filter').oninput = () => drawHosts(latest);
onhashchange = () => location.reload(); // the address of the page names the group that it shows

refresh();
