const POINTS_PER_INCH = 72;
const MM_PER_INCH = 25.4;
/** Enough for a printed line drawing. */
const PIXELS_PER_INCH = 600;

/** The approximate width of a page's text. If the page has two columns, each is `COLUMN_MM` wide. */
export const PAGE_MM = 178;
export const COLUMN_MM = 84;

export function pointsIn(mm: number): number {
  return (mm / MM_PER_INCH) * POINTS_PER_INCH;
}

export function pixelsIn(mm: number): number {
  return Math.round((mm / MM_PER_INCH) * PIXELS_PER_INCH);
}

export const PIXELS_PER_METRE = Math.round((PIXELS_PER_INCH / MM_PER_INCH) * 1000);
