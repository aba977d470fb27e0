'use strict';
/* Plays the runs that the compiled Java code (the object "exports") simulates. Times are simulated milliseconds. */

const core = exports;
const $ = id => document.getElementById(id);
const {body} = document;

/** Simulated milliseconds in a second: while messages are on their way, while only heartbeats are, and while nothing is. */
const PACE = {message: 13, heartbeat: 30, nothing: 80};
const READING = {start: 1500, word: 280};
const STORY = 'raft/story';
const NODES = [3, 5, 7];

const catalog = JSON.parse(core.catalog());
const TRANSCRIPT = {id: 'transcript', title: 'Transcript', numberName: 'term', scenarios: []};
let state;
let runs = [];
let time = 0;
let selected = '';
let remembering;
const chapterCopy = Object.assign(make('option'), {hidden: true});

const isStory = () => body.dataset.mode === 'story';
const isTranscript = () => state.runs[0].course === TRANSCRIPT.id;
const hasActions = () => /\/\d+\.[a-z]/.test(core.link());

// ---- one run, or one of two side by side

class RunView {
  constructor(number, {course: id}) {
    this.number = number;
    this.course = catalog.courses.find(c => c.id === id) ?? TRANSCRIPT;
    const root = make('section', 'picture');
    root.ariaLabel = this.course.title;
    $('pictures').append(root);
    this.picture = new Picture(root, {
      termName: this.course.numberName === 'number' ? 'no.' : this.course.numberName, isStory, onNode: node => select(number, node), onMessage: message => select(number, message)});
    this.quorum = make('div', 'quorum');
    $('quorums').append(this.quorum);
    this.log = make('div', 'log');
    this.log.tabIndex = 0;
    this.log.role = 'region';
    this.log.ariaLabel = `Logs of ${this.course.title}`;
    // The log follows the newest entries, unless the reader has scrolled back.
    this.showsNewest = true;
    this.log.onscroll = () => this.showsNewest = this.log.scrollLeft + this.log.clientWidth > this.log.scrollWidth - 80;
    $('logs').append(this.log);
  }

  get state() {
    return state.runs[this.number];
  }

  leader() {
    return this.state.nodes.filter(node => node.tone === 'leading').sort((a, b) => b.term - a.term)[0];
  }

  othersThan(id) {
    return this.state.nodes.filter(node => node.id !== id).map(node => node.id);
  }

  draw() {
    drawQuorum(this.quorum, this.state.quorum);
    this.drawLog();
    this.picture.show(this.state);
  }

  drawLog() {
    const {nodes, slots} = this.state;
    const indexes = nodes.flatMap(node => node.log.map(entry => entry.index));
    const first = Math.min(...indexes);
    const count = indexes.length && Math.max(...indexes) - first + 1;
    const all = Array.from({length: count}, (_, i) => first + i);
    const cell = (node, index) => {
      const entry = node.log.find(e => e.index === index);
      if (entry) return make('td', '', this.picture.entry(entry));
      return make('td', 'snapshot', index <= node.snapshot ? 'snap.' : '');
    };
    const copies = index => {
      const slot = slots.find(s => s.index === index);
      return make('td', slot?.isCommitted ? 'done' : '', slot?.copies ?? '');
    };
    const header = (node) => {
      const e = make('th', '', node.id, make('small', '', node.state));
      e.scope = 'row';
      return e;
    };
    fill(this.log, [nodes.map(n => [n.id, n.log, n.state, n.snapshot]), slots], () => [make('table', '',
      make('thead', '', make('tr', '', make('th', '', runs.length > 1 ? this.course.title : ''), ...all.map(index => make('th', '', String(index))))),
      make('tbody', '', ...nodes.map(node => make('tr', '', header(node), ...all.map(index => cell(node, index))))),
      make('tfoot', '', make('tr', '', make('th', '', slots.length ? 'copies' : ''), ...all.map(copies))))]);
    if (this.showsNewest) this.log.scrollLeft = 1e6;
  }
}

// ---- sentences

/** The first sentence of a text becomes the headline. */
function split(text) {
  const [, headline, rest] = /^(.*?[.!?])(?: (.*))?$/s.exec(text) ?? [text, text];
  return {text: headline, why: rest};
}

const currentMark = () => state.marks?.findLastIndex(mark => mark.time <= time) ?? -1;

function explanation({texts}) {
  const isCommon = new Set(texts).size === 1;
  return isCommon ? split(texts[0]) : {text: '', why: texts.map((text, i) => `${runs[i].course.title}: ${text}`).join('\n')};
}

/** Keeps room for the longest text of the scenario, so that no text moves the pictures. */
function reserveRoom() {
  const texts = (state.marks ?? []).map(mark => {
    const e = make('p', 'say room');
    drawSentence(e, explanation(mark));
    return e;
  });
  $('texts').replaceChildren($('say'), ...texts);
}

/** Returns the decisions of all nodes, the latest first. */
function decisions(hasDetails) {
  const name = i => runs.length > 1 ? `${runs[i].course.title}: ` : '';
  return state.runs.flatMap((run, i) => run.explanations.map(e => ({...e, text: name(i) + e.text})))
    .filter(e => hasDetails || !e.isDetail).sort((a, b) => b.time - a.time || b.id - a.id);
}

function opening() {
  const {course, title} = state.runs.at(-1);
  return {
    text: isTranscript() ? title : course === 'paxos' ? 'No value is decided yet.' : 'No node leads yet.',
    why: `The rings are timers. The first one that expires starts ${course.includes('paxos') ? 'phase 1' : 'an election'}.`,
  };
}

function sentence() {
  const mark = state.marks?.[currentMark()];
  if (mark) return explanation(mark);
  const [decision] = decisions(false);
  if (!decision) return opening();
  const [text, why] = decision.text.split(', because ');
  return why ? {text: `${text}.`, why: `Because ${why}`} : split(text);
}

function drawDecisions() {
  const all = decisions($('details').checked);
  fill($('why').querySelector('ol'), all.map(e => [e.id, e.text]), () => all.map(e =>
    make('li', e.source, make('time', '', String(e.time)), make('span', '', e.text), make('cite', '', e.source))));
}

// ---- actions of the reader

function act(number, action) {
  core.act(number, action);
  load();
  rememberPlace();
  if (!still.matches) play();
}

function actOnAll(actionOf) {
  for (const run of runs) {
    [actionOf(run)].flat().filter(action => action).forEach(action => core.act(run.number, action));
  }
  load();
  rememberPlace();
  if (!still.matches) play();
}

/** Returns a command that the runs have not seen yet, because Paxos tells commands apart by their text. */
function command() {
  const last = Math.max(0, ...(core.link() + core.view()).match(/(?<=[a-z]=)\d+/g) ?? []);
  return `${'xyz'[last % 3]}=${last + 1}`;
}

function select(number, id) {
  selected = selected === `${number} ${id}` ? '' : `${number} ${id}`;
  drawActions();
}

const button = (label, onclick, isDisabled = false) => Object.assign(make('button', '', label), {onclick, disabled: isDisabled});

function drawActions() {
  const [number, id] = selected.split(' ');
  const run = runs[number];
  const node = run?.state.nodes.find(n => n.id === id);
  const message = run?.state.messages.find(m => String(m.id) === id);
  const leaders = runs.map(r => r.leader()?.id);
  const broken = runs.map(r => r.state.cuts.length > 0 || r.state.nodes.some(n => n.tone === 'stopped'));
  runs.forEach(r => r.picture.nodes.forEach((e, name) => e.ariaPressed = r === run && name === id));
  const focused = $('actions').querySelector(':focus');
  fill($('actions'), [selected, node?.actions, message?.id, leaders, broken, state.runs.map(r => r.actions)], () => {
    if (isTranscript()) return [];
    if (message) {
      return [make('b', '', `${message.name}, from ${message.from} to ${message.to}`),
        button('Lose it', () => act(number, `lose ${id}`)), button('Delay it', () => act(number, `delay ${id}`)), button('Back', () => select(number, id))];
    }
    if (node) {
      return [make('b', '', id), ...node.actions.map(({action, label}) => button(label, () => act(number, action.replace('{command}', command())))),
        button('Cut off', () => act(number, `separate ${id} ${run.othersThan(id)}`)), button('Back', () => select(number, id))];
    }
    const hasNoLeader = leaders.every(leader => !leader);
    return [make('b', '', 'Your turn'),
      button('Write', () => { const next = command(); actOnAll(() => `write ${next}`); }),
      button('Stop the leader', () => actOnAll(r => r.leader() && `stop ${r.leader().id}`), hasNoLeader),
      button('Cut off the leader', () => actOnAll(r => r.leader() && `separate ${r.leader().id} ${r.othersThan(r.leader().id)}`), hasNoLeader),
      button('Repair all', () => actOnAll(r => ['mendall', ...r.state.nodes.filter(n => n.tone === 'stopped').map(n => `start ${n.id}`)]), !broken.includes(true)),
      ...state.runs[0].actions.map(({action, label}) => button(label, () => act(0, action))),
      make('span', 'hint', 'Select a node or a message for more.')];
  });
  if (focused && !focused.isConnected) {
    const buttons = [...$('actions').querySelectorAll('button:enabled')];
    (buttons.find(e => e.textContent === focused.textContent) ?? buttons[0])?.focus({preventScroll: true});
  }
}

// ---- drawing

/** Reads the state of the runs, and draws it. */
function load() {
  state = JSON.parse(core.view());
  if (Math.floor(time) !== state.now) time = state.now;
  draw();
}

/** Draws the pictures last, because they fill the room that the texts leave. */
function draw() {
  drawSentence($('say'), sentence());
  drawDecisions();
  drawActions();
  drawPlayer();
  drawChapter();
  runs.forEach(run => run.draw());
}

/** A list reports no choice of its selected option. So once the reader has left the start, a hidden copy is selected. */
function drawChapter() {
  const value = state.runs.map(run => `${run.course}/${run.scenario.replace(/\.\d+$/, '.')}`).join('+');
  const isAtStart = state.marks ? time === state.start : !hasActions();
  fill(chapterCopy, [value, isAtStart], () => {
    chapterCopy.remove();
    $('scenario').value = value;
    const [option] = $('scenario').selectedOptions;
    if (!option || isAtStart) return [];
    option.after(chapterCopy);
    chapterCopy.selected = true;
    return [option.text];
  });
}

function drawPlayer() {
  const {start, end, marks = []} = state;
  $('play').textContent = request ? 'Pause' : marks.length && time >= end ? 'Replay' : 'Play';
  $('time').min = start;
  $('time').max = end;
  $('time').value = time;
  const share = at => (at - start) / Math.max(1, end - start) * 100;
  const gaps = marks.slice(1, -1).map(mark => `#0000 calc(${share(mark.time)}% - 1px), var(--ground) 0 calc(${share(mark.time)}% + 2px), #0000 0`);
  $('time').style.setProperty('--gaps', gaps.length ? `linear-gradient(90deg, ${gaps})` : 'none');
  $('time').style.setProperty('--done', `${share(time)}%`);
  $('loss').value = state.runs[0].loss;
  $('slowness').value = state.runs[0].slowness;
}

// ---- the clock, which stands still while nothing plays

let request = 0;
let last = 0;
let until = Infinity;
/** A scenario that plays without a stop waits at the end of each step, until its text was shown for this time. */
let readUntil = 0;

function traffic() {
  const flying = state.runs.flatMap(run => run.messages);
  return flying.some(m => m.tone !== 'quiet') ? 'message' : flying.length ? 'heartbeat' : 'nothing';
}

const pace = () => (isTranscript() ? .6 : PACE[traffic()]) * 2 ** $('speed').value;

function tick(now) {
  const passed = Math.min(Math.max(0, now - last), 100); // the first frame may have begun before "play"
  last = now;
  const mark = currentMark();
  const next = state.marks?.[mark + 1]?.time ?? Infinity;
  const limit = next < until && now < readUntil ? next - .01 : until;
  time = Math.min(limit, time + passed / 1000 * pace());
  if (Math.floor(time) > state.now) {
    const events = core.events();
    core.seek(Math.floor(time));
    if (core.events() !== events || currentMark() !== mark) {
      if (traffic() === 'message') rememberPlace(); // heartbeats alone would fill the browser's history
      state = JSON.parse(core.view());
      if (currentMark() !== mark) startReading(now);
      draw();
    } else {
      state.now = Math.floor(time);
      state.end = Math.max(state.end, state.now);
    }
  }
  runs.forEach(run => run.picture.animate(time));
  drawPlayer();
  if (time < until) {
    request = requestAnimationFrame(tick);
  } else {
    pause();
    if (isStory()) setMode('free');
  }
}

function startReading(now) {
  const text = state.marks?.[currentMark()]?.texts[0] ?? '';
  readUntil = now + READING.start + text.split(' ').length * READING.word;
}

function play(end = state.marks ? state.end : Infinity) {
  until = end;
  if (!request && time < until) {
    last = performance.now();
    startReading(last);
    request = requestAnimationFrame(tick);
  }
  drawPlayer();
}

function stopClock() {
  cancelAnimationFrame(request);
  request = 0;
}

function pause() {
  stopClock();
  rememberPlace();
  drawPlayer();
}

function seek(to) {
  pause();
  core.seek(Math.floor(to));
  time = Math.floor(to);
  load();
}

/** Plays one step, or without a scenario until the next event. Without motion, shows the end of the step. */
function stepForward() {
  const mark = currentMark();
  if (mark < 0) {
    const events = core.events();
    for (let to = state.now + 1; core.events() === events && to < state.now + 500; to++) core.seek(to);
    pause();
    load();
    return;
  }
  const isAtStart = time === state.marks[mark].time && !request;
  const first = state.marks[isAtStart ? mark : mark + 1];
  const end = state.marks[isAtStart ? mark + 1 : mark + 2]?.time ?? state.end;
  if (!first || time >= state.end) {
    setMode(isStory() ? 'free' : body.dataset.mode);
  } else if (still.matches) {
    seek(end);
  } else {
    if (!isAtStart) seek(first.time);
    play(end);
  }
}

/** Returns to the start of the step, or to the one before. Without a scenario, returns to the previous decision. */
function stepBack() {
  const earlier = (state.marks ?? state.runs.flatMap(run => run.explanations)).map(e => e.time).filter(at => at < time - (request ? 8 : 0));
  seek(Math.max(state.start, ...earlier));
}

// ---- modes and scenarios

/** Writes the place to the address, so that a reload returns to it. Browsers limit how often a page may do that. */
function rememberPlace() {
  clearTimeout(remembering);
  remembering = setTimeout(() => history.replaceState(null, '', isStory() || isTranscript() ? '#' : `#${core.link()}`), 300);
}

function setMode(mode) {
  body.dataset.mode = mode;
  rememberPlace();
  draw();
}

function open(link) {
  stopClock();
  core.open(link);
  time = -1;
  showRuns();
}

/** Creates the views after the runs were replaced. */
function showRuns() {
  $('problem').textContent = '';
  selected = '';
  state = JSON.parse(core.view());
  ['pictures', 'quorums', 'logs'].forEach(id => $(id).replaceChildren());
  runs = state.runs.map((run, i) => new RunView(i, run));
  const [{course}] = runs;
  // The numbers of Paxos are rounds and servers: 11, 13, 21, 23.
  colours.of = course.id.includes('paxos') ? n => n < 10 ? n : 2 * Math.floor(n / 10) + Math.floor(n % 10 / 2) : n => n;
  $('term-name').textContent = course.numberName;
  $('final').textContent = course.id.includes('paxos') ? 'decided' : 'committed';
  body.classList.toggle('pair', runs.length > 1);
  reserveRoom();
  load();
}

function start(link) {
  open(link.endsWith('.') ? link.split('+').map(part => `${part}${Math.floor(Math.random() * 1e4)}`).join('+') : link);
  setMode(link === STORY ? 'story' : body.dataset.mode === 'lecture' ? 'lecture' : 'free');
  if (!still.matches && (link === STORY || !state.marks)) play();
}

async function openFile(file) {
  const problem = core.openTranscript(file.name, await file.text());
  if (problem) {
    $('problem').textContent = `${file.name} is not a transcript: ${problem}`;
  } else {
    stopClock();
    body.dataset.mode = 'free';
    showRuns();
    rememberPlace();
  }
}

function openHash() {
  try {
    open(decodeURIComponent(location.hash.slice(1)));
    setMode('free');
  } catch {
    start(STORY);
    if (location.hash) $('problem').textContent = 'This link leads to no scenario, so the story plays instead.';
  }
}

function addScenarios() {
  const group = (label, options) => {
    const e = make('optgroup', '', ...options.map(([value, title]) => Object.assign(make('option', '', title), {value})));
    e.label = label;
    return e;
  };
  const free = (id, nodes) => `${id}/${nodes}.`;
  for (const {id, title, scenarios} of catalog.courses) {
    $('scenario').append(group(title, [
      ...scenarios.map(s => [`${id}/${s.id}`, s.title]),
      ...NODES.map(nodes => [free(id, nodes), `Free play with ${nodes} nodes`])]));
  }
  $('scenario').append(group('Multi-Paxos and Raft side by side', [
    ['multi-paxos/new-leader+raft/new-leader', 'Commands of a crashed leader'],
    [`${free('multi-paxos', 5)}+${free('raft', 5)}`, 'Free play']]));
}

// ---- start

addScenarios();
$('scenario').onchange = () => start($('scenario').value);
$('skip').onclick = () => { seek(state.end); setMode('free'); };
$('lecture').onclick = () => setMode('lecture');
$('leave').onclick = () => setMode('free');
$('previous').onclick = stepBack;
$('next').onclick = stepForward;
$('play').onclick = () => {
  if (request) {
    pause();
    return;
  }
  if (state.marks && time >= state.end) seek(state.start);
  play();
};
$('time').oninput = () => seek(+$('time').value);
$('loss').onchange = () => actOnAll(() => `loss ${$('loss').value}`);
$('slowness').onchange = () => actOnAll(() => `slowness ${$('slowness').value}`);
$('details').onchange = drawDecisions;
$('share').onclick = async () => {
  history.replaceState(null, '', `#${core.link()}`);
  const isCopied = await navigator.clipboard?.writeText(location.href).then(() => true, () => false);
  $('share').textContent = isCopied ? 'Copied' : 'See the address bar';
  setTimeout(() => $('share').textContent = 'Copy link to this moment', 2000);
};
addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches('#more select, #speed')) return;
  const action = {
    ArrowRight: stepForward, PageDown: stepForward, ArrowLeft: stepBack, PageUp: stepBack,
    ' ': event.target.matches('button, summary, select, #details') ? undefined : () => $('play').click(),
    l: () => setMode(body.dataset.mode === 'lecture' ? 'free' : 'lecture'),
    Escape: () => { $('more').open = false; selected = ''; setMode('free'); },
  }[event.key];
  if (action) {
    event.preventDefault();
    $('scenario').blur(); // it has the focus after a choice, and would take the key too
    action();
  }
});
// After a click with a mouse or a finger, Space pauses instead of pressing the button again.
addEventListener('click', event => event.detail > 0 && event.target.closest('button')?.blur(), true);
addEventListener('dragover', event => event.preventDefault());
addEventListener('drop', event => {
  event.preventDefault();
  if (event.dataTransfer.files.length > 0) openFile(event.dataTransfer.files[0]);
});
addEventListener('hashchange', openHash);

location.hash.length > 1 ? openHash() : start(STORY);
