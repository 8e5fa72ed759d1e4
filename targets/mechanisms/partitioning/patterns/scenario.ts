/** What the patterns of partitioning have in common. */

export const recovery = { detectionTime: '30-60s', recoveryTime: '5-30 min' };

export const resizing = { resizeEveryMs: 1200 };
