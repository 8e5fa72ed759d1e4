/** Values that the partitioning patterns share. */

export const recovery = { detectionTime: '30-60s', recoveryTime: '5-30 min' };

export const resizing = { resizeEveryMs: 1200 };
