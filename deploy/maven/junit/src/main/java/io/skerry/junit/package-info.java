/// Runs the tests of an application against a real, throwaway server. Start with
/// [io.skerry.junit.SkerryExtension].
package io.skerry.junit;
