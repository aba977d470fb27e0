/* Tells the page around this frame which scenarios have a node that is not on the first screen, in any mode and step. */
const hidden = new Set();
const isHidden = ({left, top, right, bottom}) =>
  left < -1 || top < -1 || right > innerWidth + 1 || bottom > document.querySelector('footer').getBoundingClientRect().top + 1;
for (const option of document.querySelectorAll('#scenario option')) {
  open(option.value.replace(/\.(?=\+|$)/g, '.1'));
  for (const mode of ['free', 'lecture']) {
    setMode(mode);
    for (const {time: at} of state.marks ?? [{time: 300}]) {
      seek(at);
      if ([...document.querySelectorAll('.node')].some(node => isHidden(node.getBoundingClientRect()))) hidden.add(`${mode} ${option.value}`);
    }
  }
}
parent.postMessage(`${innerWidth} hides: ${[...hidden].join(', ') || 'none'}`, '*');
