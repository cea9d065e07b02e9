/** Returns the path of a file that the caller has built, such as the program of a worker thread. */
export let bundled = (name: string): string => {
  throw new TypeError(`expected a call of findFilesWith in this thread, because ${name} is needed`);
};

/** Call this in each thread that needs such files. The README of this package lists the names. */
export function findFilesWith(pathOf: typeof bundled): void {
  bundled = pathOf;
}
