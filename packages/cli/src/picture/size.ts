const POINTS_PER_INCH = 72;
export const MM_PER_INCH = 25.4;

/** The approximate width of the text on a printed page, and of a column on a page with two columns. */
export const PAGE_MM = 178;
export const COLUMN_MM = 84;

export function pointsIn(mm: number): number {
  return (mm / MM_PER_INCH) * POINTS_PER_INCH;
}
