# Completion for omnirelay in PowerShell. The program computes the answers, so this script works with later versions too.
Register-ArgumentCompleter -Native -CommandName (@('omnirelay', 'omnirelay.cmd') +
    @(Get-Alias | Where-Object Definition -Match '(^|[\\/])omnirelay(\.cmd)?$' | ForEach-Object Name)) -ScriptBlock {
    param($word, $line, $cursor)
    # Resolves quotes, ~ and variables. Nothing else is evaluated, because the user has not run the line yet.
    function Resolve-Word($element) {
        $text = if ($element.Value -is [string]) { $element.Value } else { $element.Extent.Text }
        if ($text -notmatch '[(\[]' -and $element -isnot [System.Management.Automation.Language.StringConstantExpressionAst]) {
            $text = $ExecutionContext.InvokeCommand.ExpandString($text)
        }
        $text -replace '(?<=^|=)~(?=[\\/])', $HOME
    }
    $before = @($line.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor } | ForEach-Object { Resolve-Word $_ })
    $after = @($line.CommandElements | Where-Object { $_.Extent.StartOffset -ge $cursor } | ForEach-Object { Resolve-Word $_ })
    $current = $line.CommandElements | Where-Object { $_.Extent.StartOffset -lt $cursor -and $_.Extent.EndOffset -ge $cursor }
    $typed = if ($current) { Resolve-Word $current } else { '' }
    $request = ($before + "$typed$([char]1)" + $after + '') -join "`0"
    try { $answer = @($request | & $before[0] mesh __complete 2>$null) } catch { return }
    $answer | Select-Object -Skip 1 | ForEach-Object { $word.Trim("'", '"') + $_ }
    # Without an answer, PowerShell completes file names itself, but not after "=".
    if ($answer.Count -eq 1 -and $answer[0] -ne 'none' -and $typed -match '^(-[^=]+=)(.*)') {
        $option = $Matches[1]
        [System.Management.Automation.CompletionCompleters]::CompleteFilename($Matches[2]) |
            ForEach-Object { $option + $_.CompletionText }
    }
}
