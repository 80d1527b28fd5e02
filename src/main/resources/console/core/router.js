/* The address holds the view and its parameters, so that links, the back button and a reload work. */

/** The `view` and the `parameters` that are shown. */
export let place = read();

function read() {
  const [view, query] = location.hash.slice(1).split('?');
  return {view, parameters: Object.fromEntries(new URLSearchParams(query)), href: location.href};
}

/** Returns a query with its question mark, or an empty string. Empty parameters are left out. */
export function queryString(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? '') !== '');
  return given.length ? `?${new URLSearchParams(given)}` : '';
}

export function link(view, parameters = {}) {
  return `#${view}${queryString(parameters)}`;
}

export function go(view, parameters) {
  location.hash = link(view, parameters);
}

/** Calls `follow` now, and after each change of the address to which `mayLeave` agrees. */
export function startRouter(follow, mayLeave) {
  const arrive = () => {
    place = read();
    follow();
  };
  addEventListener('hashchange', async () => {
    if (location.href === place.href) {
      return;
    }
    if (await mayLeave()) {
      arrive();
    } else {
      history.pushState(null, '', place.href);
    }
  });
  arrive();
}
