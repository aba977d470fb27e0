/* Gives the nodes long ids, and tells the page around this frame where they are unreadable. */
cluster.members.forEach((member, i) => member.id = `orders-${i}.orders`);
cluster.leader = cluster.events[0].node = cluster.members[0].id;
cluster.events[0].id = 'renamed';
draw(cluster);
const faults = new Set();
const all = selector => [...document.querySelectorAll(selector)];
function textOf(element) {
  const range = document.createRange();
  range.selectNodeContents(element);
  return range;
}
function isInside(element, parent) {
  const [inner, outer] = [textOf(element), parent].map(e => e.getBoundingClientRect());
  return inner.left >= outer.left - 1 && inner.right <= outer.right + 1;
}
if (!all('#members td b').every(name => isInside(name, name.parentElement))) faults.add('a name leaves its cell');
if (!all('.node b').every(name => isInside(name, name.parentElement))) faults.add('a name leaves its circle');
if (all('#events b').some(name => textOf(name).getClientRects().length > 1)) faults.add('an event breaks a name');
if ($('members').scrollWidth > $('members').clientWidth) faults.add('the members are too wide');
parent.postMessage(`${innerWidth}: ${[...faults].join(', ') || 'readable'}`, '*');
