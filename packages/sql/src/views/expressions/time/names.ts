/** The English names of days and months. */

/** From Monday. */
export const dayNames = 'Monday Tuesday Wednesday Thursday Friday Saturday Sunday'.split(' ');

export const monthNames =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
