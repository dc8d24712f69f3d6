// Package config shows in its Examples how to read rules and a visibility.Config with yaml.v3, koanf, viper
// and the TOML libraries. It is a module of its own, so that the library does not require those.
package config
