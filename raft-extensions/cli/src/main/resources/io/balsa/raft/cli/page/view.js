'use strict';
/* Draws a cluster at one moment. The page of a live cluster and the simulation "See consensus" use this file.

   A frame is an object with these fields. All times are milliseconds of one clock.
   nodes     id, tone (leading, busy, calm, stopped or silent), role, term, isProblem, note; timer: until, length; log, snapshot
   log       index, term, text, isDone
   messages  id, from, to, tone (request, yes, no, data or quiet), text, term, sentAt, arrivesAt, isLost
   cuts      from, to: this direction loses all messages
   client    name, text
   quorum    term, groups of {yes, of, text}: who has agreed. Joint consensus needs the majorities of two groups
   sentence  text, why
*/

const still = matchMedia('(prefers-reduced-motion: reduce)');
const SVG = 'http://www.w3.org/2000/svg';
const SIGNS = {request: '?', yes: '✓', no: '✕', quiet: ''};

function make(tag, className, ...children) {
  const e = document.createElement(tag);
  if (className) e.className = className;
  e.append(...children);
  return e;
}

/** Maps the number of a term to its colour. A protocol whose numbers have gaps needs another function. */
const colours = {of: term => term};

/** Neighbouring terms alternate between bluish and yellowish colours, which all people can tell apart. */
function paint(element, term) {
  element.style.setProperty('--term', term === undefined ? 'var(--ink)' : `var(--term-${colours.of(term) % 4})`);
  return element;
}

/** Replaces the children if the content has changed. So the focus stays, and nothing is laid out in vain. */
function fill(parent, content, create) {
  const key = JSON.stringify(content) ?? '';
  if (parent.dataset.key !== key) {
    parent.dataset.key = key;
    parent.replaceChildren(...create());
  }
}

/** A row of seats, with a line where the majority begins. */
function seats(yes, all) {
  const row = make('span', 'seats');
  for (let i = 0; i < all; i++) {
    row.append(make('i', i < yes ? 'yes' : ''));
    if (i === Math.floor(all / 2)) row.append(make('i', 'line'));
  }
  row.role = 'img';
  row.ariaLabel = `${yes} of ${all}, ${Math.floor(all / 2) + 1} needed`;
  return row;
}

/** Draws who has agreed. */
function drawQuorum(parent, quorum) {
  fill(parent, quorum, () => (quorum?.groups ?? []).map(({yes, of, text}) =>
    paint(make('div', '', seats(yes, of), make('span', '', `${yes} of ${of} ${text}`)), quorum.term)));
}

function drawSentence(parent, {text, why}) {
  fill(parent, [text, why], () => [make('strong', '', text), make('span', '', why ?? '')]);
}

/** The picture of the nodes and their messages. */
class Picture {
  nodes = new Map();
  messages = new Map();
  place = {};

  /**
   * @param root the element that the picture fills
   * @param termName the word for the number of a node, such as "term"
   * @param isStory returns whether to show the nodes without terms and roles
   * @param onNode is called with the id of a node that the reader selects, if present
   * @param onMessage is called with the id of a message that the reader selects, if present
   */
  constructor(root, {termName = 'term', isStory = () => false, onNode, onMessage} = {}) {
    Object.assign(this, {root, termName, isStory, onNode, onMessage});
    this.lines = document.createElementNS(SVG, 'svg');
    this.lines.ariaHidden = 'true';
    this.client = make('div', 'client');
    root.append(this.lines, this.client);
    new ResizeObserver(() => this.frame && this.show(this.frame)).observe(root);
  }

  /** Draws a frame. Call it when something has changed, not for each animation frame. */
  show(frame) {
    this.frame = frame;
    fill(this.client, frame.client, () => frame.client ? [make('b', '', frame.client.name), frame.client.text] : []);
    this.client.hidden = !frame.client;
    this.layOut();
    this.reconcile(this.nodes, frame.nodes, node => this.createNode(node));
    this.reconcile(this.messages, frame.messages, message => this.createMessage(message));
    frame.nodes.forEach(node => this.drawNode(node));
    frame.messages.forEach(m => this.messages.get(m.id).classList.toggle('lost', m.isLost ?? false));
    this.drawLines();
    this.animate(frame.now);
  }

  /** Keeps one element for each item. */
  reconcile(elements, items, create) {
    const ids = new Set(items.map(item => item.id));
    for (const [id, e] of elements) {
      if (!ids.has(id)) {
        e.remove();
        elements.delete(id);
      }
    }
    for (const item of items) {
      if (!elements.has(item.id)) {
        const e = create(item);
        elements.set(item.id, e);
        this.root.append(e);
      }
    }
  }

  /** Sizes and places the nodes and the client. The reader's font decides how much room the client takes. */
  layOut() {
    const {clientWidth: width, clientHeight: height} = this.root;
    const count = this.frame.nodes.length;
    this.setRadius(Math.max(30, Math.min(Math.min(width, height * 1.1) * (count > 5 ? .09 : count > 3 ? .112 : .14), 110)));
    // The nodes move down until they have left the client's corner.
    for (let strip = 0; strip <= this.client.offsetHeight + 8; strip += 4) {
      this.arrangeBelow(strip);
      if (!this.frame.client || !Object.values(this.place).some(centre => this.coversClient(centre))) break;
    }
    // Nodes shrink instead of overlapping, as long as a finger can still hit them.
    const centres = Object.values(this.place);
    const distances = centres.flatMap((a, i) => centres.slice(0, i).map(b => Math.hypot(a.x - b.x, a.y - b.y)));
    this.setRadius(Math.max(22, Math.min(this.radius, Math.min(...distances) / 2)));
    this.client.style.transform = `translate(${this.clientPlace.x}px, ${this.clientPlace.y}px)`;
  }

  /** Places the nodes on an ellipse, with room for the lowest role, and the client at the top left. */
  arrangeBelow(strip) {
    const {clientWidth: width, clientHeight: height} = this.root;
    const {nodes} = this.frame;
    const count = nodes.length;
    const r = this.radius;
    const label = this.isStory() ? r * .35 : Math.max(24, r * .5);
    const depth = count % 2 ? 1 + Math.cos(Math.PI / count) : 2;
    const free = Math.max(0, height - strip - 2 * r - label - 4);
    const wide = Math.min(width / 2 - r - 4, Math.max(free / depth * 2.2, 5 * r));
    const high = Math.min(wide * 1.2, free / depth);
    const top = strip + (free - high * depth) / 2 + r;
    this.place = Object.fromEntries(nodes.map(({id}, i) => {
      const angle = i / count * 2 * Math.PI;
      return [id, {x: width / 2 + wide * Math.sin(angle), y: top + high - high * Math.cos(angle)}];
    }));
    const x = Math.max(0, Math.min(width / 2 - wide * 1.5 - r, width / 2 - r - 24 - this.client.offsetWidth));
    this.clientPlace = {x: strip ? 0 : x, y: strip ? 0 : Math.max(0, top - r)};
  }

  coversClient({x, y}) {
    const client = this.centre('client');
    const dx = Math.max(0, Math.abs(x - client.x) - this.client.offsetWidth / 2);
    const dy = Math.max(0, Math.abs(y - client.y) - this.client.offsetHeight / 2);
    return Math.hypot(dx, dy) < this.radius + 4;
  }

  setRadius(r) {
    this.radius = r;
    this.root.style.setProperty('--r', `${r}px`);
  }

  createNode({id}) {
    const e = make(this.onNode ? 'button' : 'div', 'node');
    e.style.setProperty('--letters', id.length);
    if (this.onNode) e.onclick = () => this.onNode(id);
    return e;
  }

  drawNode(node) {
    const e = this.nodes.get(node.id);
    const isStory = this.isStory();
    const {x, y} = this.place[node.id];
    paint(e, node.term);
    e.className = `node ${node.tone} ${node.isProblem ? 'problem' : ''}`;
    e.disabled = isStory;
    e.style.transform = `translate(${x - this.radius}px, ${y - this.radius}px)`;
    const last = isStory && node.log?.findLast(entry => entry.text !== '–');
    fill(e, [isStory, node.role, node.term, node.note, last], () => {
      if (isStory) return [make('b', '', node.id), ...last ? [this.entry(last)] : []];
      return [
        make('b', '', node.id),
        make('small', '', `${this.termName} ${node.term}`),
        make('span', 'role', node.role, ...node.note ? [make('small', '', ` ${node.note}`)] : []),
      ];
    });
  }

  entry({term, text, isDone}) {
    return paint(make('span', `entry ${isDone ? 'done' : ''}`, text), term);
  }

  createMessage(m) {
    const e = paint(make(this.onMessage ? 'button' : 'i', `message ${m.tone}`, SIGNS[m.tone] ?? m.text), m.term);
    if (m.name) e.title = `${m.name}, from ${m.from} to ${m.to}`;
    if (this.onMessage) e.onclick = () => this.onMessage(m.id);
    return e;
  }

  /** The centre of a node or of the client. A node may have left the cluster before its last message. */
  centre(id) {
    if (id !== 'client') return this.place[id] ?? {x: this.root.clientWidth / 2, y: this.root.clientHeight / 2};
    return {x: this.clientPlace.x + this.client.offsetWidth / 2, y: this.clientPlace.y + this.client.offsetHeight / 2};
  }

  drawLines() {
    const {cuts = [], messages} = this.frame;
    const line = (from, to, type, share, term) => {
      const a = this.centre(from);
      const b = this.centre(to);
      const e = document.createElementNS(SVG, 'line');
      e.setAttribute('class', type);
      Object.entries({x1: a.x, y1: a.y, x2: a.x + (b.x - a.x) * share, y2: a.y + (b.y - a.y) * share})
        .forEach(([name, value]) => e.setAttribute(name, value));
      return paint(e, term);
    };
    this.lines.replaceChildren(
      ...cuts.map(cut => line(cut.from, cut.to, 'cut', .5)),
      ...messages.map(m => line(m.from, m.to, 'flight', 1, m.term)));
  }

  /** Returns the place of a message after a share of its way. Messages stop before they cover a node. */
  position(message, share) {
    const a = this.centre(message.from);
    const b = this.centre(message.to);
    const [dx, dy] = [b.x - a.x, b.y - a.y];
    const length = Math.max(1, Math.hypot(dx, dy));
    const e = this.messages.get(message.id);
    e.size ??= [e.offsetWidth, e.offsetHeight];
    // The distance from the centre of a box to its edge, in the direction of the line.
    const toEdge = (width, height) => Math.min(width * length / Math.max(1, Math.abs(dx)), height * length / Math.max(1, Math.abs(dy))) / 2;
    const margin = id => {
      const size = id === 'client' ? toEdge(this.client.offsetWidth, this.client.offsetHeight) : this.radius;
      return Math.min(.45, (size + toEdge(...e.size) + 4) / length);
    };
    const start = margin(message.from);
    const way = start + (1 - start - margin(message.to)) * (message.isLost ? Math.min(share, .5) : share);
    return `translate(${a.x + dx * way}px, ${a.y + dy * way}px) translate(-50%, -50%)`;
  }

  /** Moves messages and timers to the present time. Without motion, messages stay in the middle. */
  animate(now) {
    const {nodes, messages} = this.frame;
    for (const m of messages) {
      const share = still.matches ? .5 : Math.min(1, Math.max(0, (now - m.sentAt) / (m.arrivesAt - m.sentAt)));
      this.messages.get(m.id).style.transform = this.position(m, share);
    }
    // The story shows the timers when it explains them: while there is no leader.
    const hasTimers = !this.isStory() || nodes.every(node => node.tone !== 'leading');
    for (const {id, timer} of nodes) {
      const left = timer && hasTimers ? Math.max(0, timer.until - now) / timer.length : 0;
      this.nodes.get(id).style.setProperty('--left', left.toFixed(3));
    }
  }

  /** Lets the browser move the messages, so that a page that stays open all day needs no clock. */
  fly() {
    for (const m of this.frame.messages) {
      this.messages.get(m.id).animate(
        [{transform: this.position(m, 0)}, {transform: this.position(m, 1)}],
        {duration: m.arrivesAt - m.sentAt, easing: 'ease-in-out', fill: 'forwards'});
    }
  }
}
