io.omnirelay.tools.JepsenTool
io.omnirelay.tools.BenchTool
io.omnirelay.tools.ChaosTool
