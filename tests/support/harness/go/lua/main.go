// Runs the script in the first argument as Argo CD does: in gopher-lua, with only the base library.
// Each JSON value on standard input becomes `obj`, and each result is printed as a JSON line.
package main

import (
	"encoding/json"
	"log"
	"os"

	lua "github.com/yuin/gopher-lua"
)

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch value := value.(type) {
	case nil:
		return lua.LNil
	case bool:
		return lua.LBool(value)
	case float64:
		return lua.LNumber(value)
	case string:
		return lua.LString(value)
	case []any:
		for _, item := range value {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, item := range value {
			table.RawSetString(key, toLua(state, item))
		}
	}
	return table
}

func fromLua(value lua.LValue) any {
	table, isTable := value.(*lua.LTable)
	if !isTable {
		return value
	}
	fields := map[string]any{}
	table.ForEach(func(key, item lua.LValue) { fields[key.String()] = fromLua(item) })
	return fields
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	lua.OpenBase(state)
	for input := json.NewDecoder(os.Stdin); input.More(); state.SetTop(0) {
		var object any
		check(input.Decode(&object))
		state.SetGlobal("obj", toLua(state, object))
		check(state.DoString(os.Args[1]))
		check(json.NewEncoder(os.Stdout).Encode(fromLua(state.Get(-1))))
	}
}
