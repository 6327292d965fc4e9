// India's time zone, in which the pages show every time, whatever zone the device is set to.

export const TIME_ZONE = "Asia/Kolkata";
/** How far the zone is ahead of UTC. It has no summer time. */
export const OFFSET_MINUTES = 330;
