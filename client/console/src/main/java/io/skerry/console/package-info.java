/// The web console: an HTTP server that calls the cluster with one user's identity.
package io.skerry.console;
