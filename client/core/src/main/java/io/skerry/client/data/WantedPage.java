package io.skerry.client.data;

/// At most so many extents of a file, from the one that has this byte or follows it.
record WantedPage(long from, int extents) {}
