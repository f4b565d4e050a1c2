/// The services of the user's operating system: starting the daemon at login, and notifications.
/// The system is a value, and its programs are found on the user's `PATH`, so tests can stand in
/// for any of them.
@NullMarked
package io.skerry.syncdaemon.desktop;

import org.jspecify.annotations.NullMarked;
