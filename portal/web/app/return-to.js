// The address that somebody came for, kept while they sign in or sign up.

const KEY = "return-to";

/** @param {string} hash */
const isDestination = (hash) => /^#\/./.test(hash) && !/^#\/(sign-in|sign-up|open|account\/passkey)(\/|$)/.test(hash);

export function rememberDestination() {
  if (isDestination(location.hash)) sessionStorage.setItem(KEY, location.hash);
}

/** The current address, else the remembered one, else the home page. */
export function takeDestination() {
  const found = [location.hash, sessionStorage.getItem(KEY) ?? ""].find(isDestination);
  sessionStorage.removeItem(KEY);
  return found ?? "#/";
}

/** In memory only, because browsers write `sessionStorage` to disk. */
let birthDate = "";

/** Whether a new patient came for an invitation, which then need not ask for their date of birth. @param {string} typed */
export function handOver(typed) {
  birthDate = sessionStorage.getItem(KEY) === "#/invitation" ? typed : "";
  return birthDate !== "";
}

/** Once only, because a wrong date uses up an attempt. */
export function takeBirthDate() {
  const taken = birthDate;
  birthDate = "";
  return taken;
}
