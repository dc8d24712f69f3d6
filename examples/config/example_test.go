package config_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"

	"github.com/BurntSushi/toml"
	koanffile "github.com/knadh/koanf/providers/file"
	"github.com/knadh/koanf/v2"
	"github.com/spf13/viper"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/visibility"
)

// settings has a field for every key of the file, so add your own.
type settings struct {
	Rules   []rewrite.Rule
	Options rewrite.Options
	Input   rewrite.Input
	Mesh    visibility.Config
}

func fromYAML(name string) (config settings, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return settings{}, err
	}
	err = rewriteyaml.Unmarshal(data, &config)
	if err != nil {
		return settings{}, fmt.Errorf("%s: %w", name, err)
	}
	return config, nil
}

// yamlParser replaces koanf's own parser, which can ignore the rest of a file. A map has no types, so a blank
// key such as host: still passes. fromYAML refuses that.
type yamlParser struct{}

func (yamlParser) Unmarshal(data []byte) (map[string]any, error) {
	values := make(map[string]any)
	err := rewriteyaml.Unmarshal(data, &values)
	if err != nil && !errors.Is(err, io.EOF) { // a file of overrides may be empty
		return nil, err
	}
	return values, nil
}

func (yamlParser) Marshal(values map[string]any) ([]byte, error) { return yaml.Marshal(values) }

// fromMap takes what koanf or a TOML library has read. Their own decoding into a struct would skip the
// UnmarshalJSON of its fields, and so make every service public without an error.
//
// A map has lost the spelling of numbers and dates, so quote arguments such as "8080", "1.10" and "2026-01-31".
func fromMap(values map[string]any) (config settings, err error) {
	if len(values) == 0 {
		return settings{}, errors.New("the configuration is empty, which would make every service public: check its file")
	}
	data, err := json.Marshal(values)
	if err != nil {
		return settings{}, err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&config)
	return config, err
}

func Example_koanf() {
	k := koanf.New(".")
	err := k.Load(koanffile.Provider("testdata/config.yaml"), yamlParser{})
	if err != nil {
		log.Fatal(err)
	}
	if len(k.Keys()) == 0 { // load any overrides after this, or they would hide that the main file is empty
		log.Fatal("config.yaml is empty")
	}
	config, err := fromMap(k.Raw())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(config.Rules[0].Action, config.Mesh.DefaultVisibility)
	// Output: TrimPathPrefix("/api") NAMESPACE
}

func Example_toml() {
	var values map[string]any
	_, err := toml.DecodeFile("testdata/config.toml", &values)
	if err != nil {
		log.Fatal(err)
	}
	config, err := fromMap(values)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(config.Rules[0].Action, config.Mesh.DefaultVisibility)
	// Output: TrimPathPrefix("/api") NAMESPACE
}

// viper changes all keys to lower case, including the names of actions and labels, so its map is of no use.
// Let it find the file, and decode that yourself. Its flags and environment do not apply to the result.
func Example_viper() {
	v := viper.New()
	v.SetConfigFile("testdata/config.yaml")
	err := v.ReadInConfig()
	if err != nil {
		log.Fatal(err)
	}
	config, err := fromYAML(v.ConfigFileUsed())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(config.Rules[0].Action, config.Mesh.DefaultVisibility)
	// Output: TrimPathPrefix("/api") NAMESPACE
}
