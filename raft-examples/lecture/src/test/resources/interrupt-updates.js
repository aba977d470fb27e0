/* Stops the tool, pauses the page and hides it. Writes what a reader sees after each of these. */
(async () => {
  const lines = [];
  const nextUpdate = () => new Promise(resolve => setTimeout(resolve, PERIOD + 100));
  const text = selector => document.querySelector(selector)?.textContent;
  const describe = name => lines.push(`${name}: ` + [
    document.title,
    text('#say strong').replace(/ since .*/, ' since'),
    ...['voters respond', '✓ OK'].filter(claim => document.body.innerText.includes(claim))].join(' | '));
  const hide = value => {
    Object.defineProperty(document, 'hidden', {value, configurable: true});
    document.dispatchEvent(new Event('visibilitychange'));
  };
  const tool = fetch;

  Object.assign(cluster, {group: 'default', verdict: 'the cluster works'});
  await nextUpdate();
  describe('healthy');

  fetch = () => Promise.reject(new TypeError('Failed to fetch'));
  await nextUpdate();
  describe('stopped');
  const event = document.querySelector('#events details');
  await new Promise(resolve => {
    event.addEventListener('toggle', resolve);
    event.open = true;
  });
  await nextUpdate();
  lines.push(`event: ${text('#events details p')?.split('.')[0]}`);
  fetch = tool;
  await nextUpdate();
  describe('started');

  $('pause').click();
  await nextUpdate();
  describe('paused');
  $('pause').click();
  await nextUpdate();
  describe('continued');

  hide(true);
  await nextUpdate();
  describe('hidden');
  hide(false);
  await nextUpdate();
  describe('visible');

  cluster.members[0].health = 'OF_LATER_RELEASE';
  await nextUpdate();
  lines.push(`new state: ${text('#members td.health')}`);

  document.body.textContent = lines.join('\n');
})();
