// The page of a run in progress reads itself again. With another status it is loaded anew; otherwise its marked parts are replaced.
const PAUSE = 5000;

async function refresh() {
  const answer = await fetch(location.href).catch(() => null);
  // The session or the grant has ended.
  if (answer?.status === 401 || answer?.status === 403) return location.reload();
  if (!answer?.ok) return;
  const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html');
  const status = page => page.getElementById('state')?.dataset.status;
  if (status(fresh) !== status(document)) return location.reload();
  // A person who has scrolled up is reading.
  const follows = document.querySelector('[data-followed]') && innerHeight + scrollY >= document.body.scrollHeight - 80;
  for (const part of all('[data-refreshed]')) {
    const next = fresh.getElementById(part.id);
    if (next) part.replaceChildren(...next.childNodes);
  }
  if (follows) scrollTo(0, document.body.scrollHeight);
}

async function keepFresh() {
  if (!document.hidden) await refresh().catch(() => null);
  setTimeout(keepFresh, PAUSE);
}

if ('live' in document.body.dataset) {
  if (document.querySelector('[data-followed]')) scrollTo(0, document.body.scrollHeight);
  setTimeout(keepFresh, PAUSE);
}

// The server checks all of the following again.
for (const every of all('[data-all]')) {
  const boxes = all(`[name=token][form=${every.form.id}]`);
  const update = () => {
    const selected = boxes.filter(box => box.checked);
    every.checked = selected.length === boxes.length;
    every.indeterminate = selected.length > 0 && !every.checked;
    every.setCustomValidity(selected.length ? '' : 'Select at least one run.');
    every.nextElementSibling.value = `(${selected.length} of ${boxes.length})`;
    if (every.form.critical) every.form.critical.required = selected.some(box => 'critical' in box.dataset);
  };
  every.addEventListener('change', () => boxes.forEach(box => { box.checked = every.checked; }));
  document.addEventListener('change', update);
  addEventListener('pageshow', update);
  every.parentElement.hidden = false;
}

document.querySelector('[name=action][value=reject]')?.addEventListener('click', event => {
  const { reason } = event.target.form;
  // This button skips the checks of the form, because it need not accept critical findings.
  if (event.target.form.querySelector('[data-all]')?.reportValidity() === false) return event.preventDefault();
  if (reason.value.trim()) return;
  event.preventDefault();
  reason.placeholder = 'A rejection needs a reason';
  reason.focus();
});
