'use strict';
// Shows the controls, and finds, filters and folds with them. An entry is a resource, an output or a variable.
const all = (selector, inside = document) => [...inside.querySelectorAll(selector)];
const form = document.querySelector('form[role=search]');
const search = form?.querySelector('[type=search]');
const searched = form?.nextElementSibling;
const sections = form ? all(':scope > section', searched) : [];
const MOST = 200; // More results are neither unfolded nor highlighted, because nobody reads them one by one.
const folded = new Map(); // What was folded before the search unfolded it.
let entries;

const read = node => node.textContent.toLowerCase();

// The resources of a group have its lines in common. So each of them is found by those, too.
function collect() {
  entries = sections.flatMap(section => all(':scope > details, :scope > dl > div, :scope > ul > li', section).flatMap(item => {
    const members = item.matches('details') ? all('li', item) : [];
    const common = members.length ? [...item.children].filter(part => !part.matches('ul, details')).map(read).join('\n') : read(item);
    return members.length
      ? members.map(member => ({ section, item, node: member, text: `${common}\n${read(member)}` }))
      : [{ section, item, node: item, text: common }];
  }));
}

function highlight(words, found) {
  if (!CSS.highlights) return;
  CSS.highlights.delete('found');
  if (!words.length || found.length > MOST) return;
  const ranges = [];
  for (const item of new Set(found.map(entry => entry.item))) {
    const texts = document.createTreeWalker(item, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const text = texts.currentNode.data.toLowerCase();
      // A few letters change their length in lower case, and the places are then wrong.
      if (text.length !== texts.currentNode.length) continue;
      for (const word of words) {
        for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + word.length)) {
          const range = new Range();
          range.setStart(texts.currentNode, at);
          range.setEnd(texts.currentNode, at + word.length);
          ranges.push(range);
        }
      }
    }
  }
  CSS.highlights.set('found', new Highlight(...ranges));
}

function apply() {
  if (!entries) collect();
  const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
  const only = all(':checked', form).map(box => box.value);
  const isWanted = entry => (!only.length || only.includes(entry.section.id)) && words.every(word => entry.text.includes(word));
  const found = entries.filter(isWanted);
  const visible = new Set(found.flatMap(entry => [entry.section, entry.item, entry.node]));
  for (const entry of entries) {
    for (const node of [entry.section, entry.item, entry.node]) node.hidden = !visible.has(node);
  }
  folded.forEach((_, details) => { details.open = false; });
  folded.clear();
  if (words.length && found.length <= MOST) {
    for (const { node } of found) {
      for (let at = node; at.matches('section *'); at = at.parentElement) {
        if (at.matches('details:not([open])')) {
          folded.set(at);
          at.open = true;
        }
      }
    }
  }
  highlight(words, found);
  form.querySelector('output').value = words.length || only.length ? `${found.length} of ${entries.length}` : '';
}

if (form) {
  const unfold = form.querySelector('button');
  search.addEventListener('input', apply);
  form.addEventListener('change', apply);
  form.addEventListener('submit', event => event.preventDefault());
  unfold.addEventListener('click', () => {
    const open = unfold.value !== 'open';
    for (const details of all('details', searched)) details.open = open;
    unfold.value = open ? 'open' : '';
    unfold.textContent = open ? 'Fold all' : 'Unfold all';
  });
  unfold.hidden = !searched.querySelector('details:not([open])');
  form.hidden = false;
}

// Times in the reader's time zone, and how far away they are.
const units = [['day', 86400], ['hour', 3600], ['minute', 60]];
for (const time of all('time:not(.exact)')) {
  const at = new Date(time.dateTime);
  const seconds = (at - Date.now()) / 1000;
  const [unit, size] = units.find(([, size]) => Math.abs(seconds) >= size) || units[2];
  const distance = new Intl.RelativeTimeFormat('en', { numeric: 'auto' }).format(Math.trunc(seconds / size), unit);
  const style = { weekday: 'short', day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit', timeZoneName: 'short' };
  time.textContent = `${at.toLocaleString('en-GB', style)} (${distance})`;
}
