/// Sessions, which make mutations exactly-once, and the state that expires with them. Start at
/// [Sessions].
@NullMarked
package io.skerry.client.internal.session;

import org.jspecify.annotations.NullMarked;
