/// Keeps one folder synchronized, and lets other processes control it through a socket.
@NullMarked
package io.skerry.syncdaemon.folder;

import org.jspecify.annotations.NullMarked;
