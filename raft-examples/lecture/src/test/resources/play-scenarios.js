/* Draws each scenario from its start to its end, and then presses all buttons. Writes a line before and after the buttons:
   the link, the state, and the number of nodes on the page. */
const lines = [];
const describe = () => lines.push(
  [core.link(), core.view(), document.querySelectorAll('.node').length].map(encodeURIComponent).join(' '));
addEventListener('error', event => lines.push(event.message));
for (const option of document.querySelectorAll('#scenario option')) {
  if (!option.value.includes('.')) {
    open(option.value);
    seek(state.end);
    describe();
    document.querySelectorAll('#actions button').forEach(button => button.click());
    seek(state.end + 300);
    describe();
  }
}
document.body.textContent = `\n${lines.join('\n')}\n`;
