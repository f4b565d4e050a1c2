/// HTTP routing, sessions and browser security, without knowledge of the pages.
@NullMarked
package io.skerry.console.http;

import org.jspecify.annotations.NullMarked;
