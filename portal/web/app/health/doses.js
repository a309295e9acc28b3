// Shortens a dose for a list. The whole text stays under "More details".

/** @param {string} dose */
export const shortDose = (dose) => dose.replace(/, (?:route|Anwendungsweg): (?![Cc]ode )/, " · ");
