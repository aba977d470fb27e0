/* Tells the page around this frame what a reader cannot see or reach in a window of this size. */
const faults = new Set();
const box = selector => document.querySelector(selector).getBoundingClientRect();
const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
function isReachable(selector) {
  const e = document.querySelector(selector);
  e.scrollIntoView({block: 'center', inline: 'center'});
  const {left, top, width, height} = e.getBoundingClientRect();
  return height > 0 && e.contains(document.elementFromPoint(left + width / 2, top + height / 2));
}
for (const link of ['raft/story', 'raft/repair', 'multi-paxos/new-leader+raft/new-leader']) {
  open(link);
  seek(state.end);
  for (const mode of ['story', 'free', 'lecture'].slice(link === STORY ? 0 : 1)) {
    setMode(mode);
    scrollTo(0, 0);
    const check = (isRight, fault) => isRight || faults.add(`${link} ${mode}: ${fault}`);
    check(document.documentElement.scrollWidth <= innerWidth, 'too wide');
    const nodes = [...document.querySelectorAll('.node')].map(node => node.getBoundingClientRect());
    check(!nodes.some(node => ['#say', 'aside', 'footer'].some(part => overlap(node, box(part)))), 'a node is covered');
    check(!overlap(box('#say'), box('aside')), 'the text lies on the logs');
    const controls = {story: ['#skip'], free: ['.log tfoot th', '#why li', '#actions button', '#scenario'], lecture: ['.log tfoot th', '#leave']}[mode];
    [...controls, '#next'].forEach(part => check(document.querySelector(part) && isReachable(part), `${part} is out of reach`));
  }
}
for (const link of ['paxos/7.1/600', 'multi-paxos/7.1/600', 'raft/7.1/600', 'multi-paxos/5.1/600+raft/5.1/600']) {
  open(link);
  setMode('free');
  actOnAll(() => 'write x=1');
  seek(state.now + 100);
  const circles = [...document.querySelectorAll('.node')].map(node => node.getBoundingClientRect());
  const depth = Math.max(...circles.flatMap((a, i) => circles.slice(0, i).map(b => a.width - Math.hypot(a.x - b.x, a.y - b.y))));
  if (depth > 1) faults.add(`${link}: nodes overlap by ${Math.round(depth)} px`);
  const isOn = (area, {x, y, width}) => {
    const distance = (centre, from, to) => Math.max(from - centre, 0, centre - to);
    return Math.hypot(distance(x + width / 2, area.left, area.right), distance(y + width / 2, area.top, area.bottom)) < width / 2 - 1;
  };
  const clients = [...document.querySelectorAll('.client')].map(client => client.getBoundingClientRect());
  if (clients.some(client => circles.some(circle => isOn(client, circle)))) faults.add(`${link}: a node covers the client`);
  if (innerWidth > 760) { // a narrower window has no room for all labels
    const boxes = selector => [...document.querySelectorAll(selector)].map(e => e.getBoundingClientRect());
    if (boxes('.role').some(role => boxes('.node b').some(name => overlap(role, name)))) faults.add(`${link}: a role covers a name`);
  }
  scrollTo(0, 0);
  if (innerHeight >= 650 && box('#say').top + 24 > box('footer').top) faults.add(`${link}: the footer hides the sentence`);
  if (document.documentElement.scrollWidth > innerWidth) faults.add(`${link}: too wide`);
}
setMode('lecture');
$('leave')?.click();
if (body.dataset.mode !== 'free') faults.add('the lecture mode does not end');
parent.postMessage(`${innerWidth}x${innerHeight}: ${[...faults].join(', ') || 'usable'}`, '*');
