'use strict';
/* Draws the overview of hosts with several groups. Each name of a group is a link to its page. */

const SHOWN_GROUPS = 100;

const headings = (...names) => make('thead', '', make('tr', '', ...names.map(([name, type]) => make('th', type, name))));

/** A row with its cells, and below it the reason why it needs attention. */
function rows(cells, why) {
  const body = make('tbody', why ? 'bad' : '', make('tr', '', ...cells));
  if (why) {
    const text = make('td', '', sentence(why));
    text.colSpan = cells.length;
    body.append(make('tr', 'why', text));
  }
  return body;
}

function hostRows(host) {
  const count = value => make('td', 'number', host.failure ? '–' : whole.format(value));
  const health = host.failure ? '✕ silent' : host.problems ? `▲ ${whole.format(host.problems)} ${host.problems > 1 ? 'problems' : 'problem'}` : '✓ OK';
  const body = rows([
    make('td', '', make('b', '', host.id ?? host.address), make('small', '', host.id ? host.address : '')),
    make('td', 'health', health), count(host.groups), count(host.leads), count(host.quiescent)], host.failure);
  if (host.problems) body.className = 'bad';
  return body;
}

function groupRows({name, leader, members, state, problems}) {
  const link = make('a', '', name);
  link.href = `#${name}`;
  const more = problems.length > 1 ? ` (and ${problems.length - 1} more)` : '';
  return rows([
    make('td', '', make('b', '', link)),
    make('td', 'health', state === 'OK' ? '✓ OK' : `▲ ${state.toLowerCase().replace('_', ' ')}`),
    make('td', '', leader ?? '–'),
    make('td', 'wraps', members.join(', '))], problems[0] && problems[0] + more);
}

function drawHosts({hosts, groups}) {
  fill($('hosts').querySelector('table'), hosts, () => [
    headings(['Host'], ['Health'], ['Groups', 'number'], ['Leads', 'number'], ['Quiescent', 'number']), ...hosts.map(hostRows)]);
  const found = groups.filter(group => group.name.includes($('filter').value.trim()));
  const shown = found.toSorted((a, b) => (a.state === 'OK') - (b.state === 'OK')).slice(0, SHOWN_GROUPS);
  fill($('groups').querySelector('table'), shown, () => [
    headings(['Group'], ['Health'], ['Leader'], ['Members']), ...shown.map(groupRows)]);
  $('groups').querySelector('p').textContent = shown.length < groups.length
    ? `${whole.format(shown.length)} of ${whole.format(groups.length)} groups, those with a problem first.` : '';
}
