/* Chooses a chapter, and uses the keyboard in it. Writes the result of each step, and at last the address. */
(async () => {
  const lines = [];
  function choose(value) {
    const list = $('scenario');
    const option = [...list.options].find(e => e.value === value);
    list.focus();
    if (!option.selected) { // a browser reports only a change
      option.selected = true;
      list.dispatchEvent(new Event('change'));
    }
  }
  const press = key => document.activeElement.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true, cancelable: true}));
  function activate(label) {
    const button = [...$('actions').children].find(e => e.textContent === label);
    button.focus();
    button.click();
  }

  setMode('free');
  choose('paxos/5.');
  lines.push(`Paxos: ${$('say').querySelector('strong').textContent}`);

  choose('raft/commit');
  press('ArrowRight');
  lines.push(`key: step ${currentMark()} of ${$('scenario').selectedOptions[0].text}`);

  activate('Stop the leader');
  lines.push(`focus: ${document.activeElement.matches('#actions button')}`);

  choose('raft/commit');
  lines.push(`same chapter: step ${currentMark()}`);

  press('ArrowRight');
  activate('Write');
  await new Promise(resolve => setTimeout(resolve, 1000));
  lines.push(location.hash, core.link());
  document.body.textContent = lines.join('\n');
})();
